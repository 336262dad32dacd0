import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

/** An Adyen delivery with one item. Its signature is added when the body is signed. */
const delivery = (id: string, type: string, iso: string, particulars: Readonly<Record<string, unknown>>) => ({
  live: 'false',
  notificationItems: [
    {
      NotificationRequestItem: {
        additionalData: {},
        amount: { currency: 'EUR', value: 1250 },
        eventCode: type,
        eventDate: iso,
        merchantAccountCode: 'HarbourToolsECOM',
        merchantReference: 'cart-sample',
        paymentMethod: 'visa',
        pspReference: id,
        reason: '',
        success: 'true',
        ...particulars,
      },
    },
  ],
});

const authorisation: BuildSample = ({ id, type, iso }) =>
  delivery(id, type, iso, { operations: ['CANCEL', 'CAPTURE', 'REFUND'], reason: '012345:1111:03/2030' });

/** A modification of a payment that was authorised earlier. */
const modification: BuildSample = ({ id, type, iso }) =>
  delivery(id, type, iso, { originalReference: 'SAMPLE0000000001' });

export const samples: ProviderSamples = {
  types: { AUTHORISATION: authorisation, CAPTURE: modification, REFUND: modification, CANCELLATION: modification },
  generic: ({ id, type, iso }) => delivery(id, type, iso, {}),
  newId: (uuid) => uuid.replaceAll('-', '').slice(0, 16).toUpperCase(),
};
