import { dropbox } from '../../../lambda/oncehook.ts';
import { TEXT } from '../../support/providers/senders.ts';
import { testPreset } from './contract/preset.ts';

testPreset(dropbox, TEXT, {
  first: { body: { list_folder: { accounts: ['dbid:1'] } }, requestId: 'request-1' },
  // The next change to an account has the same body, so the ID includes the time of receipt and the request's hash.
  eventId: /^body_[0-9a-f]{64}_\d+_[0-9a-f]{8}$/,
  duplicates: {},
  others: { 'the next change of the account': { body: { list_folder: { accounts: ['dbid:1'] } } } },
});
