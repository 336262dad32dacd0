import { describeConformance } from './support/conformance.ts';
import { PG } from './support/libraries.ts';

describeConformance(PG);
