/** A use of the `history` prop that compiled with release a26802f7. The type check is its test. */
import type { OncehookProps } from '../../lib/props.ts';

export const daysOf = ({ history }: OncehookProps): number => (typeof history === 'object' ? history.days : 14);
