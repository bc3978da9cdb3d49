import type { Client } from '@/server/api/client/create-client';

/** @returns a function that reports whether a sealing has begun since, and ended before the last call */
export async function watchSealing(clients: readonly Client[]): Promise<() => Promise<boolean>> {
  async function sealedChunks(): Promise<number> {
    const all = await Promise.all(clients.map((client) => client.health.server.query()));
    return all.reduce((sum, { store }) => sum + store.sealedChunks, 0);
  }
  const first = await sealedChunks();
  let last = first;
  return async () => {
    const before = last;
    last = await sealedChunks();
    if (last > before) console.info(`  ${last - first} chunks sealed`);
    return last > first && last === before;
  };
}
