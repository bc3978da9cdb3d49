import type { Host } from '@/agent/collectors/host';

/** Collector state that persists between runs, scoped to the lifetime of each host. */
export function perHost<State>(create: () => State): (host: Host) => State {
  const states = new WeakMap<Host, State>();
  return (host) => {
    const known = states.get(host);
    if (known !== undefined) return known;
    const state = create();
    states.set(host, state);
    return state;
  };
}
