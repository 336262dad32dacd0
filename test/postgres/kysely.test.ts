import { describeConformance } from './support/conformance.ts';
import { KYSELY } from './support/libraries.ts';

describeConformance(KYSELY);
