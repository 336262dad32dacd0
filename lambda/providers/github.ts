import { CHOSEN_TEXT, definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { BodiesByNameAndAction, NamedPayload, TypedBodies } from './engine/typed-bodies.ts';
import type { GithubEventType } from './event-types.ts';

/**
 * GitHub webhooks of repositories, organisations and Apps.
 *
 * - Signature: `sha256=<hex>` in `x-hub-signature-256`, HMAC-SHA256 over the body with the
 *   secret as text (documented; read in the official SDK, @octokit/webhooks-methods
 *   6.0.0). The older `x-hub-signature` with SHA-1 is not looked at. GitHub signs no
 *   timestamp, so only the inbox stops a replay.
 * - The id is the `x-github-delivery` header, the same when it is redelivered by hand (documented). The signature does not
 *   cover it: somebody who holds a genuine delivery can send it again under another id. The body cannot replace it: a
 *   `membership` or a `workflow_dispatch` says no time, and the next one has the same bytes (read in
 *   @octokit/webhooks-types 7.6.1). `docs/reference/providers.md` shows an `id` for pushes.
 * - The type is `x-github-event`, with the body's `action` where there is one: `issues.opened`,
 *   then `issues` (documented). This header is not signed either.
 * - Body: JSON, or a form with one field `payload`, signed over the form's bytes (recalled, not
 *   confirmed).
 * - Deadline 10 s (documented). GitHub never retries by itself (documented); deliveries of the
 *   last 3 days can be redelivered by hand or over the API (second-hand).
 * - The `x-github-hook-…` headers are recalled, not confirmed; a handler gets what is there.
 *
 * @see https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
 * @see https://docs.github.com/en/webhooks/using-webhooks/handling-failed-webhook-deliveries
 * @see https://docs.github.com/en/webhooks/webhook-events-and-payloads
 */
export function github<Event extends NamedPayload = never>(
  options: NoOptions = {},
): ProviderPreset & KnownTypes<GithubEventType> & TypedBodies<BodiesByNameAndAction<Event>> {
  optionsOf('github', options, {});
  return definePreset({
    name: 'github',
    scheme: hmacScheme({
      header: 'x-hub-signature-256',
      format: { kind: 'prefixed', prefix: 'sha256=' },
      secret: CHOSEN_TEXT,
    }),
    body: 'json-or-form-payload',
    id: [{ header: 'x-github-delivery' }],
    type: [[{ header: 'x-github-event' }, { json: ['action'] }], [{ header: 'x-github-event' }]],
    headers: [
      'x-github-delivery',
      'x-github-event',
      'x-github-hook-id',
      'x-github-hook-installation-target-id',
      'x-github-hook-installation-target-type',
    ],
    deadlineSeconds: 10,
    controlTypes: ['ping', 'meta'],
    retryHorizonHours: 72,
    redelivers: false,
  });
}
