/** Code that the alternatives to Oncehook share: signature verification and parsing. */
import { createHmac, timingSafeEqual } from 'node:crypto';

export interface ApiEvent {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Slip {
  readonly id: string;
  readonly account: string;
  readonly amount: number;
}

const key = Buffer.from(process.env['SIGNING_SECRET'] ?? '', 'base64');

/** @throws Error if the signature is invalid. */
export function readSlip({ headers, body }: ApiEvent): Slip {
  const { 'webhook-id': id = '', 'webhook-timestamp': timestamp = '', 'webhook-signature': given = '' } = headers;
  const own = `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')}`;
  if (own.length !== given.length || !timingSafeEqual(Buffer.from(own), Buffer.from(given)))
    throw new Error('unsigned');
  return { id, ...JSON.parse(body).data };
}

export const log = (slip: Slip, outcome: string): void =>
  void process.stdout.write(
    `${JSON.stringify({ level: 'INFO', outcome, id: slip.id, at: new Date().toISOString() })}\n`,
  );
