import type { BuildSample, ProviderSamples, SampleEvent } from '../engine/sample.ts';

const record = ({ id, type }: SampleEvent) => ({
  RecordType: type,
  MessageID: id,
  ServerID: 23,
  MessageStream: 'outbound',
  Tag: 'receipt',
  Metadata: { cart: 'cart-sample' },
});

const RECIPIENT = 'lighthouse@harbour-tools.example';

/** An event about a sent email, with its time in the field named by `when`. */
const event =
  (when: string, particulars: Readonly<Record<string, unknown>>): BuildSample =>
  (sample) => ({ ...record(sample), Recipient: RECIPIENT, [when]: toSecond(sample.iso), ...particulars });

const bounce =
  (Type: string, TypeCode: number, Name: string): BuildSample =>
  (event) => ({
    ...record(event),
    ID: 692_560_173,
    Type,
    TypeCode,
    Name,
    Email: RECIPIENT,
    From: 'tides@harbour-tools.example',
    BouncedAt: toSecond(event.iso),
    DumpAvailable: false,
    Inactive: true,
    CanActivate: TypeCode === HARD_BOUNCE,
    Subject: 'Your receipt',
  });

const HARD_BOUNCE = 1;
const SPAM_COMPLAINT = 100_001;

/** Inbound mail has no `RecordType`, so it gets the default type and is identified by its body hash. */
const inbound: BuildSample = ({ id, now }) => ({
  FromName: 'Wren K.',
  From: 'wren@harbour-tools.example',
  FromFull: { Email: 'wren@harbour-tools.example', Name: 'Wren K.', MailboxHash: '' },
  To: 'sample@inbound.example',
  ToFull: [{ Email: 'sample@inbound.example', Name: '', MailboxHash: '' }],
  MessageStream: 'inbound',
  MessageID: id,
  Subject: 'Is it high water?',
  Date: new Date(now).toUTCString(),
  TextBody: 'At noon?',
  HtmlBody: '',
  Headers: [],
  Attachments: [],
});

/** Drops the milliseconds, which Postmark's times do not have. */
const toSecond = (iso: string): string => iso.replace(/\.\d+Z$/, 'Z');

const delivery = event('DeliveredAt', { Details: 'sample delivery' });
const READER = { Platform: 'Desktop', UserAgent: 'sample' };
const LINK = { ClickLocation: 'HTML', OriginalLink: 'https://harbour-tools.example/tides' };
const BY_RECIPIENT = { Origin: 'Recipient', SuppressSending: true, SuppressionReason: 'ManualSuppression' };

export const samples: ProviderSamples = {
  types: {
    Delivery: delivery,
    Bounce: bounce('HardBounce', HARD_BOUNCE, 'Hard bounce'),
    SpamComplaint: bounce('SpamComplaint', SPAM_COMPLAINT, 'Spam complaint'),
    Open: event('ReceivedAt', { ...READER, FirstOpen: true }),
    Click: event('ReceivedAt', { ...READER, ...LINK }),
    SubscriptionChange: event('ChangedAt', BY_RECIPIENT),
    Inbound: inbound,
  },
  generic: delivery,
};
