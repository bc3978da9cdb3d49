import { setImmediate } from 'node:timers/promises';
import type { Host } from '@/agent/collectors/host';

/** No further directory of a queue is read after this many messages. */
const COUNT_MAX = 100_000;
const SAMPLE_MAX = 100;
const READY = 0o100;

export async function readQueues(host: Host, directory: string) {
  const read = (name: string) => readQueue(host, `${directory}/${name}`);
  const [maildrop, incoming, active, deferred, hold, corrupt] = await Promise.all([
    read('maildrop'),
    read('incoming'),
    read('active'),
    read('deferred'),
    read('hold'),
    read('corrupt'),
  ]);
  const nowMs = host.wallMs();
  // Postfix makes a queue file executable once it is complete. Until then, the sender is writing.
  const waitsMs = [...maildrop.sample, ...incoming.sample]
    .filter((path) => ((host.mode?.(path) ?? READY) & READY) !== 0)
    .map((path) => nowMs - (host.modifiedMs(path) ?? nowMs));
  return {
    queued: maildrop.count + incoming.count + active.count + deferred.count,
    maildrop: maildrop.count,
    incoming: incoming.count,
    active: active.count,
    deferred: deferred.count,
    hold: hold.count,
    corrupt: corrupt.count,
    waiting_seconds: Math.floor(Math.max(0, ...waitsMs) / 1_000),
  };
}

/** Hashed queues have subdirectories with one-character names. */
async function readQueue(host: Host, root: string) {
  const directories = [root];
  const sample: string[] = [];
  let count = 0;
  for (const directory of directories) {
    for (const name of host.list(directory)) {
      if (name.length === 1) directories.push(`${directory}/${name}`);
      else if (++count <= SAMPLE_MAX) sample.push(`${directory}/${name}`);
    }
    if (count >= COUNT_MAX) break;
    await setImmediate();
  }
  return { count, sample };
}
