/** A carrier's API, in memory. Adapt `respond` together with lambda/carrier.ts. The tests read only the other fields. */
import type { Address, Line } from '../lambda/order-state.ts';

type Booking = { reference: string; lines: Line[]; address: Address };
type Shipment = Booking & { id: string; tracking: string; isCancelled: boolean; bookedAt: number };

/** A new shipment is missing from the list for this long. */
const LISTED_AFTER = 5000;

export class FakeCarrier {
  readonly shipments: Shipment[] = [];
  /** The milliseconds until a shipment has its tracking number, and until its parcel leaves. */
  numberAfter = 0;
  leavesAfter = 86_400_000;
  readonly #now: () => number;
  readonly #log: (line: string) => void;

  constructor(now: () => number, log: (line: string) => void) {
    this.#now = now;
    this.#log = log;
  }

  respond = async (request: Request): Promise<Response> => {
    const { pathname, searchParams } = new URL(request.url);
    if (request.method === 'POST') {
      const booking = (await request.json()) as Booking;
      if (booking.address.zip === '00000') return new Response(null, { status: 422 });
      return Response.json(this.#view(this.#book(booking)));
    }
    if (pathname === '/shipments') {
      const listed = this.shipments.filter(
        (each) => each.reference === searchParams.get('reference') && this.#ageOf(each) > LISTED_AFTER,
      );
      return Response.json(listed.map((each) => this.#view(each)));
    }
    const shipment = this.shipments.find(({ id }) => pathname === `/shipments/${id}`);
    if (shipment === undefined) return new Response(null, { status: 404 });
    if (request.method === 'DELETE') {
      if (this.#ageOf(shipment) > this.leavesAfter) return new Response(null, { status: 409 });
      shipment.isCancelled = true;
    }
    return Response.json(this.#view(shipment));
  };

  #book(booking: Booking): Shipment {
    const n = this.shipments.length + 1;
    const shipment = { ...booking, id: `s${n}`, tracking: `TRACK${n}`, isCancelled: false, bookedAt: this.#now() };
    this.shipments.push(shipment);
    this.#log(`Shipped order ${shipment.reference} as ${shipment.tracking}`);
    return shipment;
  }

  /** The carrier sorts the fields of an address, and omits the empty ones. */
  #view(shipment: Shipment): object {
    const fields = Object.entries(shipment.address).filter(([, value]) => value);
    const tracking = this.#ageOf(shipment) < this.numberAfter ? null : shipment.tracking;
    return { ...shipment, tracking, address: Object.fromEntries(fields.sort(([a], [b]) => a.localeCompare(b))) };
  }

  #ageOf({ bookedAt }: Shipment): number {
    return this.#now() - bookedAt;
  }
}
