import { AppError } from '@/common/base/errors';
import type { GraphiteSource } from './http-api';

interface TreeEntry {
  /** The last segment. */
  readonly text: string;
  /** The pattern with its last segment replaced by `text`. */
  readonly id: string;
  readonly allowChildren: 0 | 1;
  readonly expandable: 0 | 1;
  readonly leaf: 0 | 1;
}

/**
 * Graphite's `/metrics/find`: the distinct last segments of the matches, branches first.
 * @throws {AppError} INVALID
 */
export async function findResponse(
  find: (query: string) => ReturnType<GraphiteSource['find']>,
  given: URLSearchParams,
): Promise<TreeEntry[]> {
  const query = given.get('query') ?? '';
  if (query === '') throw new AppError('INVALID', 'Expected a query, such as query=web.*.');
  const format = given.get('format') ?? 'treejson';
  if (format !== 'treejson') {
    throw new AppError('INVALID', `Expected format=treejson, found ${format.slice(0, 64)}.`);
  }
  const start = query.slice(0, query.lastIndexOf('.') + 1);
  const branches = new Map<string, TreeEntry>();
  const leaves = new Map<string, TreeEntry>();
  for (const { name, source } of await find(query)) {
    const text = name.slice(name.lastIndexOf('.') + 1);
    const list = source === undefined ? branches : leaves;
    list.set(text, entryOf(text, start + text, source === undefined));
  }
  const found = [...branches.values(), ...leaves.values()];
  const hasWildcard = given.get('wildcards') === '1' && found.length > 1;
  return hasWildcard ? [entryOf('*', `${start}*`, branches.size > 0), ...found] : found;
}

function entryOf(text: string, id: string, isBranch: boolean): TreeEntry {
  const open = isBranch ? 1 : 0;
  return { text, id, allowChildren: open, expandable: open, leaf: isBranch ? 0 : 1 };
}
