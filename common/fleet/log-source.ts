const CONTAINER = 'container:';

export function containerSource(name: string): string {
  return `${CONTAINER}${name}`;
}

/** `web` for the log source `container:web`; `undefined` for a file or unit. */
export function containerOf(source: string): string | undefined {
  return source.startsWith(CONTAINER) ? source.slice(CONTAINER.length) : undefined;
}
