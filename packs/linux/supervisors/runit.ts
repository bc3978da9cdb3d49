import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { SupervisedProgram } from './supervised-program';

/**
 * Each `runsv` has one program, and keeps its status below its working directory; see runsv(8).
 * @throws {Error} if the status is unreadable
 */
export function askRunsv(host: Host, pid: number): SupervisedProgram[] {
  const directory = `/proc/${pid}/cwd`;
  const read = (file: string): string | undefined =>
    (host.tryUntrustedText ?? host.tryText)(`${directory}/supervise/${file}`);
  const name = posix.basename(host.readLink(directory) ?? '');
  // The last four bytes are flags. The second is the wanted state: up or down.
  const wanted = read('status')?.at(-3);
  if (wanted !== 'u' && wanted !== 'd') throw new Error(`Cannot read the status of ${name}`);
  if (wanted === 'd') return [{ name }];
  const child = Number(read('pid'));
  return [child > 0 ? { name, pid: child } : { name, failure: 'it keeps restarting' }];
}
