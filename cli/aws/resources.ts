import { UserError } from '../../lambda/core/user-error.ts';
import { valueAt } from '../../lambda/providers/engine/read-location.ts';
import type { LocalState } from '../local-state.ts';

/**
 * What a deployment's parts are called: by the stack's output of this id, a contract with `lib/operator/outputs.ts`, and by the state
 * file of local AWS at this path.
 */
export const PARTS = {
  inboxTable: ['InboxTableName', 'tables', 'inbox'],
  outboxTable: ['OutboxTableName', 'tables', 'outbox'],
  sequencesTable: ['SequencesTableName', 'tables', 'sequences'],
  // Name or ARN of the secret with the signing secrets.
  signingSecretId: ['SigningSecretName', 'signingSecretId'],
  metricNamespace: ['MetricNamespace', 'metricNamespace'],
  // What comes before a source's name in its URL, and the slash between them. A stack has an output for each source.
  webhooksUrl: ['WebhookUrl', 'webhooksUrl'],
  eventsUrl: ['EventsQueueUrl', 'queues', 'events'],
  eventsDlqUrl: ['EventsDlqUrl', 'queues', 'eventsDlq'],
  outboxUrl: ['OutboxQueueUrl', 'queues', 'outbox'],
  outboxDlqUrl: ['OutboxDlqUrl', 'queues', 'outboxDlq'],
  deliveriesUrl: ['DeliveriesQueueUrl', 'queues', 'deliveries'],
  deliveriesDlqUrl: ['DeliveriesDlqUrl', 'queues', 'deliveriesDlq'],
  // Name or ARN of the secret with the API keys of providers.
  apiKeysId: ['ApiKeysName', 'apiKeysId'],
} as const;

type Part = keyof typeof PARTS;
/** Absent without the deliverer, and where no provider is asked what it sent. */
const OPTIONAL = ['deliveriesUrl', 'deliveriesDlqUrl', 'apiKeysId'] as const satisfies readonly Part[];
type OptionalPart = (typeof OPTIONAL)[number];

export type Resources = { readonly [Name in Exclude<Part, OptionalPart>]: string } & {
  readonly [Name in OptionalPart]?: string;
};

/**
 * The parts of a receiver in somebody's stack. The ids of its outputs begin with its own name, or with nothing where the
 * stack is all its own.
 *
 * @param named Which one, where it has several.
 * @throws UserError when the stack has no such receiver, or several and none is named, or one of an older version.
 */
export function resourcesOfStack(stack: string, outputs: Readonly<Record<string, string>>, named?: string): Resources {
  const receivers = Object.keys(outputs).flatMap((id) =>
    id.endsWith(PARTS.inboxTable[0]) ? [id.slice(0, -PARTS.inboxTable[0].length)] : [],
  );
  const isOne = named === undefined ? receivers.length <= 1 : receivers.includes(named);
  if (!isOne && receivers.length > 0) {
    const has = named === undefined ? `${receivers.length} receivers` : `no receiver ${named}`;
    const options = receivers.map((name) => `--stack ${stack}/${name}`).join(' or ');
    throw new UserError(`stack ${stack} has ${has}: say ${options}`);
  }
  const receiver = named ?? receivers[0] ?? '';
  const [, webhook] = Object.entries(outputs).find(([id]) => id.startsWith(`${receiver}${PARTS.webhooksUrl[0]}`)) ?? [];
  return read(
    (part) =>
      part === 'webhooksUrl' ? webhook?.slice(0, webhook.lastIndexOf('/')) : outputs[`${receiver}${PARTS[part][0]}`],
    (part) => {
      throw new UserError(
        `stack ${stack} has no output ${PARTS[part][0]}: it is none of Oncehook's, or needs a deploy`,
      );
    },
  );
}

/** @throws UserError when the running one does not say what a part is called. */
export const resourcesOfLocal = (state: LocalState): Resources =>
  read(
    (part) => valueAt(state, PARTS[part].slice(1)),
    () => {
      throw new UserError(
        '.oncehook/local.json does not say all that is needed: end local AWS and start it with npx oncehook start',
      );
    },
  );

function read(find: (part: Part) => unknown, refuse: (part: Part) => never): Resources {
  const found = Object.keys(PARTS).flatMap((name) => {
    const part = name as Part;
    const value = find(part);
    return value === undefined && OPTIONAL.some((each) => each === part) ? [] : [[part, value ?? refuse(part)]];
  });
  return Object.fromEntries(found);
}
