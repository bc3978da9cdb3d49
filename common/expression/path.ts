/** A value path, such as `collector.memory.phys_used`. */
export interface Path {
  /** For example, `collector` or `parameters`. */
  readonly root: string;
  /** Segments after the root. `*` matches every key or item. */
  readonly segments: readonly string[];
  /** The dot-joined segments, as in series paths. */
  readonly below: string;
  readonly hasWildcard: boolean;
}

export function createPath(root: string, segments: readonly string[]): Path {
  return { root, segments, below: segments.join('.'), hasWildcard: segments.includes('*') };
}

export function pathText({ root, segments }: Path): string {
  return [root, ...segments.map(segmentText)].join('.');
}

function segmentText(segment: string): string {
  return /[.|{}"]/.test(segment) ? `"${segment}"` : segment;
}
