import type { Shape, Spec } from '@/agent/collectors/shape';
import { didYouMean, nearest } from '@/common/base/nearest';

/**
 * Explains why a path cannot exist in a collector's shape, with a suggestion such as `phys_used`
 * for `phys_usd`.
 * @param segments the path after the collector's name
 * @param name the prefix to which the segments are relative
 * @returns `undefined` if the path may exist
 */
export function shapeProblem(
  spec: Spec,
  segments: readonly string[],
  name: string,
): string | undefined {
  const problem = walk(spec, segments, name);
  // A full series path is matched literally, even if a mount point contains dots.
  if (problem === undefined || segments.includes('*')) return problem;
  return isSeries(spec, segments) ? undefined : problem;
}

function walk(spec: Spec, segments: readonly string[], name: string): string | undefined {
  const [key, ...rest] = segments;
  if (key === undefined) return undefined;
  const { node } = spec;
  const below = `${name}.${key}`;
  switch (node.is) {
    case 'fact':
    case 'received':
      return undefined;
    case 'metric':
      return `${name} is a number (${node.unit}) and has no fields.`;
    case 'each':
      return walk(node.inner, rest, below);
    case 'open': {
      const known = childOf(node.known, key);
      if (known !== undefined) return walk(known, rest, below);
      return isMisspelt(key, node.known, node.reserved) ? absent(node.known, key, name) : undefined;
    }
    case 'group': {
      if (key === '*') return inAnyOf(node.inner, rest, below);
      const child = childOf(node.inner, key);
      return child === undefined ? absent(node.inner, key, name) : walk(child, rest, below);
    }
  }
}

/** The kernel's `swaptotal` resembles `swap_total`, so only a key with an underscore is compared. */
function isMisspelt(key: string, known: Shape, reserved: readonly string[] = []): boolean {
  const isReserved = (name: string): boolean => reserved.some((prefix) => name.startsWith(prefix));
  if (isReserved(key)) return true;
  return (
    key.includes('_') &&
    nearest(key.slice(0, 64), Object.keys(known).filter(isReserved)) !== undefined
  );
}

function inAnyOf(shape: Shape, rest: readonly string[], name: string): string | undefined {
  const problems = Object.values(shape).map((child) => walk(child, rest, name));
  return problems.includes(undefined) ? undefined : problems[0];
}

function absent(shape: Shape, key: string, name: string): string {
  const keys = Object.keys(shape).map((each) => each.toLowerCase());
  return `${name} has no field ${key.slice(0, 64)}; ${didYouMean(key, keys)}.`;
}

function isSeries({ node }: Spec, segments: readonly string[]): boolean {
  const [key, ...rest] = segments;
  if (key === undefined) return node.is === 'metric';
  switch (node.is) {
    case 'each':
      return segments.some((_, at) => isSeries(node.inner, segments.slice(at + 1)));
    case 'group': {
      const child = childOf(node.inner, key);
      return child !== undefined && isSeries(child, rest);
    }
    default:
      return false;
  }
}

/** Keys are lower-case in paths, whatever the collector calls them. */
function childOf(shape: Shape, key: string): Spec | undefined {
  return Object.entries(shape).find(([name]) => name.toLowerCase() === key)?.[1];
}
