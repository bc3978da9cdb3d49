import type { Client } from '@/server/api/client/create-client';

/** @returns a function that reports whether the servers' first sealing ended before the last call */
export function watchSealing(clients: readonly Client[]): () => Promise<boolean> {
  async function sealedChunks(): Promise<number> {
    const all = await Promise.all(clients.map((client) => client.health.server.query()));
    return all.reduce((sum, { store }) => sum + store.sealedChunks, 0);
  }
  let last = 0;
  return async () => {
    const before = last;
    last = await sealedChunks();
    if (last > before) console.info(`  ${last} chunks sealed`);
    return last > 0 && last === before;
  };
}
