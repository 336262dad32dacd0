import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, GENERATED_SECRET, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { SlackEventType } from './event-types.ts';

/**
 * Slack's Events API and interactivity payloads. Slash commands are unsupported.
 *
 * - Signature: HMAC-SHA256 of timestamp and body in `x-slack-signature`, within 300 s (`@slack/bolt` 5.1.0). The legacy
 *   `token` is ignored.
 * - Event ID: `event_id`, stable across retries (unconfirmed). The control message `app_rate_limited` has its type,
 *   team and minute. Anything else, such as an interaction, has the body hash.
 * - Type: the inner event's type with and without `subtype`, then the outer type. `event.ts` has a fraction and must be
 *   converted for `order`.
 * - Responses are empty, which closes a submitted modal. `url_verification` and `ssl_check` are handled for you.
 * - Timeout 3 s. Three retries within minutes, then hourly for 24 hours with Delayed Events. Slack disables an endpoint
 *   that fails 95% of deliveries in an hour.
 *
 * @see https://docs.slack.dev/authentication/verifying-requests-from-slack
 * @see https://docs.slack.dev/apis/events-api
 */
export function slack(options: NoOptions = {}): ProviderPreset & KnownTypes<SlackEventType> {
  optionsOf('slack', options, {});
  return buildPreset({
    name: 'slack',
    scheme: hmacScheme({
      header: 'x-slack-signature',
      format: { kind: 'prefixed', prefix: 'v0=' },
      timestamp: { from: { header: 'x-slack-request-timestamp' }, unit: 's', toleranceSeconds: 300 },
      signed: [{ text: 'v0:' }, 'timestamp', { text: ':' }, 'body'],
      secret: {
        ...GENERATED_SECRET,
        shape: { pattern: '^(?!xox[a-z]-|xapp-)', description: 'the signing secret, not an API token' },
      },
    }),
    body: 'json-or-form-payload',
    id: [{ json: ['event_id'] }, [{ json: ['type'] }, { json: ['team_id'] }, { json: ['minute_rate_limited'] }]],
    type: [
      [{ json: ['event', 'type'] }, { json: ['event', 'subtype'] }],
      [{ json: ['event', 'type'] }],
      [{ json: ['type'] }],
    ],
    eventTime: { from: { json: ['event_time'] }, unit: 's' },
    secretFields: pathsUnder(
      '',
      'token bot_access_token event.bot_access_token',
      'interactor.secret interactivity.interactor.secret *.inputs.*.interactor.secret',
    ),
    headers: ['x-slack-request-timestamp'],
    retryHeaders: { 'x-slack-retry-num': null, 'x-slack-retry-reason': null },
    deadlineSeconds: 3,
    controlTypes: ['app_rate_limited'],
    emptyAnswers: true,
    retryHorizonHours: 24,
    redelivers: true,
    handshake: [
      { kind: 'echo-field', mark: { at: { json: ['type'] }, is: 'url_verification' }, field: ['challenge'] },
      { kind: 'probe', method: 'POST', fields: ['ssl_check', 'token'] },
    ],
  });
}
