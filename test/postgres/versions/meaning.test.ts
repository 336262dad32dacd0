/** The default engine of Prisma 5 reports errors differently from the versions that the other suites test. */
import { describeMeaning, describePrismaMeaning } from '../ambient/meaning.ts';
import { useServers } from '../support/conformance.ts';
import { PRISMA_5 } from './clients.ts';

const servers = useServers();
describeMeaning(servers, PRISMA_5);
describePrismaMeaning(servers, PRISMA_5);
