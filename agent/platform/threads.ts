import { readdirSync, readFileSync } from 'node:fs';

export interface ThreadUsage {
  readonly id: number;
  readonly name: string;
  readonly userMs: number;
  readonly systemMs: number;
}

/** USER_HZ is 100 on every Linux architecture that Node supports. */
const TICK_MS = 10;

/** CPU time of this process by thread. Outside Linux, the whole process is one entry. */
export function threadUsage(): ThreadUsage[] {
  if (process.platform === 'linux') return readdirSync('/proc/self/task').flatMap(readThread);
  const { user, system } = process.cpuUsage();
  return [{ id: process.pid, name: 'process', userMs: user / 1_000, systemMs: system / 1_000 }];
}

function readThread(id: string): ThreadUsage[] {
  let stat: string;
  try {
    stat = readFileSync(`/proc/self/task/${id}/stat`, 'utf8');
  } catch {
    // The thread ended after the listing.
    return [];
  }
  const nameEnd = stat.lastIndexOf(')');
  const fields = stat.slice(nameEnd + 2).split(' ');
  const isMain = Number(id) === process.pid;
  return [
    {
      id: Number(id),
      name: isMain ? 'main' : stat.slice(stat.indexOf('(') + 1, nameEnd),
      userMs: Number(fields[11]) * TICK_MS,
      systemMs: Number(fields[12]) * TICK_MS,
    },
  ];
}
