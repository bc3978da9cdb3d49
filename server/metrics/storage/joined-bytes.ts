export interface JoinedBytes {
  readonly bytes: Uint8Array;
  /** Where each part begins, counted from 1 as SQL does. */
  readonly starts: readonly number[];
  readonly lengths: readonly number[];
}

/** Concatenates byte arrays, because a list of them is not supported as a parameter. */
export function joinBytes(parts: readonly Uint8Array[]): JoinedBytes {
  const lengths = parts.map(({ length }) => length);
  const bytes = new Uint8Array(lengths.reduce((sum, length) => sum + length, 0));
  let end = 0;
  const starts = parts.map((part) => {
    const start = end;
    bytes.set(part, start);
    end += part.length;
    return start + 1;
  });
  return { bytes, starts, lengths };
}
