import type { Host } from '@/agent/collectors/host';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import { programOutput } from '@/agent/collectors/service/program-output';
import { type Disk, parseDisk, parseScan } from './parse-smartctl';

const lastDisks = new WeakMap<Host, readonly Disk[]>();
const QUERY = [
  'smartctl',
  '--json=c',
  '--info',
  '--health',
  '--attributes',
  '--log=selftest',
  '--log=error',
];

/** A disk in standby is woken only for its first reading, and afterwards keeps its last status. */
export async function readDisks(host: Host, ignored: readonly string[], signal: AbortSignal) {
  const limits = { timeoutMs: 30_000, signal, isPrivileged: true };
  const scan = await programOutput(host, ['smartctl', '--json=c', '--scan'], limits);
  const devices = parseScan(scan).filter(
    ({ name }) => !ignored.includes(name) && !ignored.includes(`/dev/${name}`),
  );
  const errors = new Map<string, string>();
  const readings = await mapConcurrently(4, devices, async ({ name, path, type }) => {
    const last = lastDisks.get(host)?.find((disk) => disk.name === name);
    const nocheck = `--nocheck=${last === undefined ? 'never' : 'standby'}`;
    try {
      const exit = await host.run([...QUERY, nocheck, `--device=${type}`, path], limits);
      return readingOf(name, exit, last);
    } catch (error) {
      errors.set(name, `cannot read ${name}: ${error instanceof Error ? error.message : error}`);
      return [];
    }
  });
  const disks = readings.flat();
  lastDisks.set(host, disks);
  return { disks, errors };
}

function readingOf(name: string, exit: Awaited<ReturnType<Host['run']>>, last?: Disk): Disk[] {
  if (exit.is === 'failed') throw new Error(exit.reason);
  const disk = parseDisk(name, exit.stdout, exit.code);
  if (disk === 'unsupported') return [];
  if (disk !== 'standby') return [disk];
  if (last === undefined) throw new Error('the disk is in standby');
  return [{ ...last, values: { ...last.values, temperature: undefined } }];
}
