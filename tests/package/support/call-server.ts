import { join } from 'node:path';
import { createConsoleClient } from '@/server/api/console/console-client';

/**
 * The result of `opsbro server call`, without the cost of its process.
 * @param data the data directory
 */
export async function callServer(data: string, procedure: string, input?: object) {
  const result = await createConsoleClient(join(data, 'server'), 'root').call(procedure, input);
  return JSON.parse(JSON.stringify(result ?? null));
}
