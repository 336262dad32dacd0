import { buildPreset, hmacScheme, optionsOf, USER_CHOSEN_SECRET } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { BodiesByNameAndAction, NamedPayload, TypedBodies } from './engine/typed-bodies.ts';
import type { GithubEventType } from './event-types.ts';

/**
 * GitHub webhooks of repositories, organisations and apps, as JSON or as a form. With `github<EmitterWebhookEvent>()`,
 * using the type from `@octokit/webhooks`, each key of `on` selects the type of `event.body`.
 *
 * - Signature: HMAC-SHA256 of the body in `x-hub-signature-256` (`@octokit/webhooks-methods` 6.0.0). The SHA-1 header
 *   is not verified, but `forward` sends it. No timestamp is signed.
 * - Event ID: the unsigned header `x-github-delivery`, stable across manual resends. The body hash is used only if that
 *   header is missing, because two `workflow_dispatch` events can have equal bodies.
 * - Type: the unsigned header `x-github-event`, with and without `action`: `issues.opened`, then `issues`. `ping` and
 *   `meta` are control messages.
 * - Timeout 10 s. GitHub never retries, so events are always queued. A manual resend is possible for 3 days
 *   (unconfirmed).
 *
 * @see https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
 * @see https://docs.github.com/en/webhooks/using-webhooks/handling-failed-webhook-deliveries
 * @see https://docs.github.com/en/webhooks/webhook-events-and-payloads
 */
export function github<Event extends NamedPayload = never>(
  options: NoOptions = {},
): ProviderPreset & KnownTypes<GithubEventType> & TypedBodies<BodiesByNameAndAction<Event>> {
  optionsOf('github', options, {});
  return buildPreset({
    name: 'github',
    scheme: hmacScheme({
      header: 'x-hub-signature-256',
      format: { kind: 'prefixed', prefix: 'sha256=' },
      secret: USER_CHOSEN_SECRET,
    }),
    otherSignatures: [
      hmacScheme({ hash: 'sha1', header: 'x-hub-signature', format: { kind: 'prefixed', prefix: 'sha1=' } }),
    ],
    body: 'json-or-form-payload',
    id: [{ header: 'x-github-delivery' }],
    type: [[{ header: 'x-github-event' }, { json: ['action'] }], [{ header: 'x-github-event' }]],
    headers: [
      'x-github-delivery',
      'x-github-enterprise-host',
      'x-github-enterprise-version',
      'x-github-event',
      'x-github-hook-id',
      'x-github-hook-installation-target-id',
      'x-github-hook-installation-target-type',
    ],
    deadlineSeconds: 10,
    controlTypes: ['ping', 'meta'],
    forwardedControlTypes: ['meta'],
    retryHorizonHours: 72,
    limitsResends: true,
    redelivers: false,
  });
}
