import { fieldsOf } from '../core/unknown-value.ts';
import type { Host } from '../extensions/self-test/host.ts';
import type { Serve } from '../function-parts.ts';

/** Diverts the requests and messages of `doctor --deep` to the self-test, a separate file that is loaded only then. */
export function withSelfTest<Result>(handle: Serve<Result>, host: Host): Serve<Result> {
  const startMs = Math.round(process.uptime() * 1000);
  return (event, invocation) => {
    const { oncehook, Records: records } = fieldsOf(event);
    const hasSynthetic = 'isSynthetic' in host && Array.isArray(records) && records.some(host.isSynthetic);
    if (oncehook !== 'self-test' && !hasSynthetic) return handle(event, invocation);
    return import('../extensions/self-test/self-test.ts').then(
      ({ runSelfTest }) => runSelfTest({ host, handle, startMs }, event, invocation) as Promise<Result>,
    );
  };
}
