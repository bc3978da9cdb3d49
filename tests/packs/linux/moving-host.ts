import type { Host } from '@/agent/collectors/host';

/** A host with a stable identity whose content switches between recordings. */
export function movingHost(first: Host): { readonly host: Host; moveTo(next: Host): void } {
  let current = first;
  return {
    host: new Proxy(first, { get: (_, key) => Reflect.get(current, key) }),
    moveTo(next) {
      current = next;
    },
  };
}
