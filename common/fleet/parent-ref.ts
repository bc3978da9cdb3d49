// Apart from the schemas, so that a page can use it without loading zod.

export function splitRef(ref: string): { readonly kind: 'node' | 'monitor'; readonly id: string } {
  return {
    kind: ref.startsWith('node:') ? 'node' : 'monitor',
    id: ref.slice(ref.indexOf(':') + 1),
  };
}
