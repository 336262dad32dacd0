import { useState } from 'preact/hooks';

const kept = new Map<string, boolean>();

/** A switch that outlasts its view, so that Back finds the page as the operator left it. */
export function useKept(key: string, initial = false): readonly [boolean, (isOn: boolean) => void] {
  const [, render] = useState({});
  function set(isOn: boolean): void {
    kept.set(key, isOn);
    render({});
  }
  return [kept.get(key) ?? initial, set];
}
