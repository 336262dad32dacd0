import { useServers } from '../support/conformance.ts';
import { DRIZZLE, KYSELY, PG } from './clients.ts';
import { describeRoundTrips } from './round-trips.ts';

const servers = useServers();
describeRoundTrips(servers, PG);
describeRoundTrips(servers, DRIZZLE);
describeRoundTrips(servers, KYSELY);
