import type { Host } from '@/agent/collectors/host';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { perHost } from '../per-host';
import { askPm2 } from './pm2';
import { askRunsv } from './runit';
import type { SupervisedProgram } from './supervised-program';
import { askSupervisord } from './supervisord';

type Answer = readonly SupervisedProgram[];
type Ask = (host: Host, pid: number, signal: AbortSignal) => Answer | Promise<Answer>;

interface Process {
  readonly pid: number;
  readonly name: string;
}

/** By process name. The children of one that cannot be asked are identified by their program. */
const SUPERVISORS: readonly (readonly [RegExp, Ask?])[] = [
  [/^supervisord$/, askSupervisord],
  [/^PM2 v\d/, askPm2],
  [/^runsv$/, askRunsv],
  [/^runsvdir$/, () => []],
  [/^(?:s6-svscan|s6-supervise|svscan|supervise|circusd)$/],
];
const ANY = new RegExp(SUPERVISORS.map(([name]) => name.source).join('|'));
const LIMIT_MS = 3_000;
const CACHED_MAX = 500;

/** By PID. */
const cache = perHost(() => new Map<number, { children: string; answer: Answer }>());

export function isSupervisor({ name }: Pick<Process, 'name'>): boolean {
  return ANY.test(name);
}

/**
 * Only the supervisor knows whether a program was stopped on purpose. It is asked again when its
 * children change, and while a program is not running.
 * @returns `undefined` if it cannot be asked, for example because it requires a password
 */
export async function askSupervisor(
  host: Host,
  { pid, name }: Process,
  childPids: readonly number[],
  signal: AbortSignal,
): Promise<Answer | undefined> {
  const answers = cache(host);
  const children = `${name} ${childPids}`;
  const last = answers.get(pid);
  if (last?.children === children) return last.answer;
  answers.delete(pid);
  if (answers.size >= CACHED_MAX) answers.clear();
  const ask = SUPERVISORS.find(([form]) => form.test(name))?.[1];
  try {
    const answer = await ask?.(host, pid, timeLimit(signal, LIMIT_MS));
    const isStable = answer?.every((one) => one.pid !== undefined && childPids.includes(one.pid));
    if (answer && isStable) answers.set(pid, { children, answer });
    return answer;
  } catch {
    return undefined;
  }
}
