import { fieldsOf } from '../../core/unknown-value.ts';

const ABANDONED = new WeakSet<object>();

let isFiltering = false;

/**
 * Marks an error that is thrown into code which outlived its handler, so that it does not end the process.
 *
 * Nothing awaits such code, as in `lines.forEach(async …)`, so its rejection is unhandled. Lambda's runtime would then
 * exit, and fail whichever event it is processing. A listener cannot stop the runtime's own listener, so the event is
 * withheld from all of them. Every other rejection is reported as before.
 */
export function abandon<Thrown>(error: Thrown): Thrown {
  ABANDONED.add(fieldsOf(error));
  if (isFiltering) return error;
  isFiltering = true;
  const { emit } = process;
  Object.assign(process, {
    emit(this: unknown, ...args: unknown[]): unknown {
      const [name, reason] = args;
      return (name === 'unhandledRejection' && ABANDONED.has(fieldsOf(reason))) || Reflect.apply(emit, this, args);
    },
  });
  return error;
}
