/** Resend's email events, with every field that its SDK declares as required. */
import type { SampleEvent } from '../../engine/sample.ts';

const event =
  <Type extends string, Details>(type: Type, details: (sample: SampleEvent) => Details) =>
  (sample: SampleEvent) => ({
    type,
    created_at: sample.iso,
    data: {
      email_id: '5a3f1c00-0000-4000-8000-00000000000e',
      message_id: '<sample@harbour-tools.example>',
      from: 'Harbour Tools <receipts@harbour-tools.example>',
      to: ['lighthouse@harbour-tools.example'],
      subject: 'Your receipt',
      created_at: sample.iso,
      ...details(sample),
    },
  });

const none = () => ({});

export const RESEND = {
  'email.sent': event('email.sent', none),
  'email.delivered': event('email.delivered', none),
  'email.delivery_delayed': event('email.delivery_delayed', none),
  'email.complained': event('email.complained', none),
  'email.opened': event('email.opened', none),
  'email.clicked': event('email.clicked', ({ iso }) => ({
    click: {
      ipAddress: '192.0.2.1',
      link: 'https://harbour-tools.example/',
      timestamp: iso,
      userAgent: 'oncehook-send',
    },
  })),
  'email.bounced': event('email.bounced', () => ({
    bounce: { type: 'Permanent', subType: 'General', message: 'The mailbox does not exist.' },
  })),
  'email.failed': event('email.failed', () => ({ failed: { reason: 'reached_daily_quota' } })),
};
