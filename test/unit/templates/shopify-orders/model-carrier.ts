/** A model of a carrier. Its list lags, its tracking numbers can be late, and it refuses the city Nowhere. */
import { hours } from '../../../../lambda/oncehook.ts';
import type { Random } from '../../../support/payments/random.ts';

export interface Parcel {
  readonly id: string;
  readonly reference: string;
  readonly tracking: string;
  readonly lines: readonly { readonly sku: string; readonly quantity: number }[];
  readonly address: { readonly city: string };
  readonly at: number;
  readonly numberedAt: number;
  readonly leavesAt: number;
  isCancelled: boolean;
}

export function createCarrier(now: () => number, random: Random) {
  const parcels: Parcel[] = [];
  const render = (parcel: Parcel) => ({ ...parcel, tracking: now() < parcel.numberedAt ? null : parcel.tracking });

  function book(booking: Pick<Parcel, 'reference' | 'lines' | 'address'>): Response {
    if (booking.address.city === 'Nowhere') return new Response(null, { status: 422 });
    const [id, at] = [`p${parcels.length}`, now()];
    const numberedAt = at + random.pick([0, 0, 3000, hours(1)]);
    const leavesAt = at + random.pick([hours(1), hours(12), hours(24)]);
    const parcel = { ...booking, id, tracking: `T-${id}-`, at, numberedAt, leavesAt, isCancelled: false };
    parcels.push(parcel);
    return Response.json(render(parcel));
  }

  function respond({ pathname, searchParams }: URL, method: string, body: string): Response {
    if (method === 'POST') return book(JSON.parse(body));
    const reference = searchParams.get('reference');
    if (reference !== null)
      return Response.json(
        parcels.filter((each) => each.reference === reference && each.at < now() - 5000).map(render),
      );
    const parcel = parcels.find(({ id }) => pathname === `/shipments/${id}`);
    if (parcel === undefined) return new Response(null, { status: 404 });
    if (method === 'DELETE' && now() >= parcel.leavesAt) return new Response(null, { status: 409 });
    parcel.isCancelled ||= method === 'DELETE';
    return Response.json(render(parcel));
  }

  return { parcels, respond };
}
