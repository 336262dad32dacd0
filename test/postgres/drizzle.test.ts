import { describeConformance } from './support/conformance.ts';
import { DRIZZLE } from './support/libraries.ts';

describeConformance(DRIZZLE);
