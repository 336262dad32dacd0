/** The random orders of a shop's day. */
import { hours } from '../../../../lambda/oncehook.ts';
import type { Random } from '../../../support/payments/random.ts';
import { addItem, EDITS, type EditName, type Order, type Part, type State } from './model-order.ts';

export const START = Date.UTC(2027, 2, 1);
export const RETURNS_AT = START + hours(21 * 24);
export const [SECOND, MINUTE] = [1000, 60_000];

interface Story {
  /** The edits that the order has from its creation, and those that follow its payment. */
  readonly from?: readonly EditName[];
  readonly later?: readonly EditName[];
  /** The fulfillment order of one more item, or of every item. */
  readonly also?: Part;
  readonly only?: Part;
}

const STORIES: Readonly<Record<string, Story>> = {
  paid: {},
  unpaid: {},
  test: {},
  'before the cutover': {},
  'noted and tagged': { later: ['note', 'tag'] },
  'only pickup': { only: { method: 'PICK_UP' } },
  'only a service': { only: { method: 'SHIPPING', isService: true } },
  'with pickup': { also: { method: 'PICK_UP' } },
  'with local delivery': { also: { method: 'LOCAL' } },
  'with retail': { also: { method: 'RETAIL' } },
  'with a service': { also: { method: 'SHIPPING', isService: true } },
  'with a download': { also: { method: 'NONE' } },
  'pre-order': { from: ['schedule'], later: ['release'] },
  'partly held': { from: ['holdOnePart'], later: ['release'] },
  'held by its tag': { from: ['tagHold'], later: ['note', 'move'] },
  approved: { from: ['tagHold'], later: ['untag'] },
  refused: { from: ['mistypeAddress'], later: ['tag'] },
  'refused and corrected': { from: ['mistypeAddress'], later: ['note', 'move'] },
  moved: { later: ['move', 'note'] },
  cancelled: { later: ['cancel', 'note'] },
  'cancelled later': { later: ['note', 'cancel'] },
  refunded: { later: ['refundAll'] },
  'refunded later': { later: ['tag', 'refundAll'] },
  'partly refunded': { later: ['refundOne', 'tag'] },
  extended: { later: ['addPen', 'pay'] },
  'shipped by hand': { later: ['cancelFulfillments', 'shipByHand'] },
  swapped: { later: ['cancelFulfillments', 'swap'] },
  'partly returned': { later: ['note', 'returnOne'] },
  returned: { later: ['returnOne', 'returnAll'] },
};

/** Returns a new order, and the edits that it will get. */
export function inventOrder(random: Random, n: number): { order: Order; edits: { at: number; name: EditName }[] } {
  const story = random.pick(Object.keys(STORIES));
  const { from = [], later = [], also, only } = STORIES[story] ?? {};
  let at = START + random.between(0, hours(18));
  const first: State = {
    ...{ at, updatedAt: at, cause: 'creation', payment: 'PENDING', isCancelled: false, isRouted: false },
    ...{ city: 'Bonn', tags: [], items: [], parts: [], fulfillments: [] },
  };
  for (let lines = random.between(1, 3); lines > 0; lines--) {
    const [sku, units] = [random.pick(['mug', 'cap', 'pen', 'map']), random.between(2, 4)];
    const [item] = first.items;
    if (item && random.happens(0.5)) first.items.push({ ...item, sku, ordered: units, units, open: units });
    else addItem(first, sku, units, only && { ...only });
  }
  if (also) addItem(first, also.method === 'NONE' ? 'ebook' : 'mug', 1, { ...also });
  for (const name of from) EDITS[name](first);
  const createdAt = story === 'before the cutover' ? START - hours(1) : at;

  const edits: { at: number; name: EditName }[] = [
    { at: at + random.pick([SECOND, 20 * SECOND, 45 * MINUTE]), name: 'route' },
  ];
  at += random.pick([1, 3 * SECOND, 10 * MINUTE, hours(2)]);
  if (story !== 'unpaid') edits.push({ at, name: 'pay' });
  for (const name of later) {
    const gap = random.pick([3 * SECOND, 10 * MINUTE, 31 * MINUTE, hours(1), hours(2), hours(5), hours(14)]);
    at = name.startsWith('return') ? Math.max(at + MINUTE, RETURNS_AT) : at + gap;
    edits.push({ at, name });
  }
  return { order: { id: random.pick([`${1000 + n}`, `01JK${n}x`]), story, createdAt, states: [first] }, edits };
}
