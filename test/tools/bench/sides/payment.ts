/** Code that the alternatives to Oncehook share: signature verification and parsing. */
import { createHmac, timingSafeEqual } from 'node:crypto';

export interface ApiEvent {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Payment {
  readonly id: string;
  readonly account: string;
  readonly amount: number;
  readonly currency: string;
}

let key = process.env['SIGNING_SECRET'] ?? '';

export function setSigningSecret(secret: string): void {
  key = secret;
}

/** @throws Error if the signature is invalid. */
export function readPayment({ headers, body }: ApiEvent): Payment {
  const [, timestamp, given = ''] = /^t=(\d+),v1=(\w+)/.exec(headers['stripe-signature'] ?? '') ?? [];
  const own = createHmac('sha256', key).update(`${timestamp}.${body}`).digest('hex');
  if (own.length !== given.length || !timingSafeEqual(Buffer.from(own), Buffer.from(given)))
    throw new Error('unsigned');
  const { id, data } = JSON.parse(body);
  return { id, account: data.object.customer, amount: data.object.amount_paid, currency: data.object.currency };
}

export const log = (payment: Payment, outcome: string): void =>
  void process.stdout.write(
    `${JSON.stringify({ level: 'INFO', outcome, id: payment.id, at: new Date().toISOString() })}\n`,
  );
