import { AppError } from '@/common/base/errors';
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
 * @throws {AppError} NOT_FOUND
 */
export async function nodeIdOf(name: string, call: CallServer): Promise<string> {
  const { rows } = await call<Found>('query', 'nodes.list', { query: name, pageSize: 200 });
  const node = rows.find((one) => [one.id, one.name, one.hostname].includes(name));
  if (node === undefined) throw new AppError('NOT_FOUND', `Node ${name} not found.`);
  return node.id;
}
