import type { CallServer } from './server-call';

interface Found {
  readonly rows: readonly {
    readonly id: string;
    readonly name: string;
    readonly hostname: string;
  }[];
}

/**
 * @param name a display name, host name or ID
 * @throws {AppError} for an unknown or ambiguous name
 */
export async function nodeIdOf(name: string, call: CallServer): Promise<string> {
  // Servers before 0.4.0 find a name only by searching.
  const { rows } = await call<Found>('query', 'nodes.list', { query: name, pageSize: 200 });
  const [node, another] = rows.filter((one) => [one.id, one.name, one.hostname].includes(name));
  if (node !== undefined && another === undefined) return node.id;
  return (await call<{ readonly id: string }>('query', 'nodes.find', { nodeId: name })).id;
}
