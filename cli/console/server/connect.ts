import type { Deployment } from '../../aws/deployment.ts';
import { createMonitoring } from '../../aws/monitoring.ts';
import type { Place } from '../../aws/place.ts';
import type { Connection } from './app.ts';

/** Returns a function that reuses one set of AWS clients until `currentPlace` returns a different value. */
export function createConnect(
  currentPlace: () => Place,
  open: (place: Place) => Promise<Deployment>,
): () => Promise<Connection> {
  let last: { readonly fingerprint: string; readonly connection: Connection } | undefined;
  return async () => {
    const place = currentPlace();
    const fingerprint = JSON.stringify(place);
    if (last?.fingerprint !== fingerprint) {
      const deployment = await open(place);
      last = {
        fingerprint,
        connection: { deployment, monitoring: createMonitoring(place, deployment.metricNamespace) },
      };
    }
    return last.connection;
  };
}
