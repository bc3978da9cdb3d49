import { lstat, readFile, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import type { SshdSetting } from '@/agent/collectors/service/sshd-config';
import type { EffectiveSettings, SshdServer } from '@/agent/collectors/service/sshd-effective';
import { BoundedCache } from '@/common/base/bounded-cache';
import { systemClock } from '@/common/node/system-clock';
import { COMPLIANT, doubtfulFinding, type Finding } from '../definitions/define-rule-type';
import { processText } from './sshd-servers';

const LOADS_MAX = 16;
/** USER_HZ is 100 on Linux. */
const TICK_MS = 10;
/** The index of starttime among the fields after the name; see proc_pid_stat(5). */
const START_FIELD = 19;

/** The settings of files that a listener was seen to have loaded, by process and load. */
const loaded = new BoundedCache<string, readonly SshdSetting[]>(LOADS_MAX);

/**
 * sshd -T reads the current files, while a listener keeps the settings that it has loaded. A server
 * that starts for each connection has no listener, and so needs no reload.
 * @param keywords those that the rule depends on, in lower case
 */
export async function reloadFinding(
  { server, effective }: { readonly server: SshdServer; readonly effective: EffectiveSettings },
  keywords: readonly string[],
  root: string,
): Promise<Finding> {
  const { pid, config, paths } = server;
  if (pid === undefined) return COMPLIANT;
  const [pidFile = 'none'] = effective.get('pidfile') ?? [];
  const writtenMs = await pidWrittenMs(posix.join(root, pidFile), pid);
  const ticks = processText(root, `/proc/${pid}/stat`).replace(/.*\) /s, '').split(' ')[
    START_FIELD
  ];
  const uptimeMs = Number.parseFloat(processText(root, '/proc/uptime')) * 1_000;
  // Unlike the PID file's time, this stays correct if the clock was set after the start.
  const startedMs = systemClock.wallMs() - uptimeMs + Number(ticks) * TICK_MS || 0;
  const loadedMs = Math.max(startedMs, writtenMs ?? 0);
  const times = await Promise.all(paths.map((path) => changedMs(posix.join(root, path))));
  const load = JSON.stringify([root, pid, ticks, writtenMs]);
  const changed = paths.findLast((_, at) => (times[at] ?? 0) >= loadedMs);
  if (changed === undefined) loaded.put(load, config.settings);
  const textOf = (settings: readonly SshdSetting[]): string =>
    JSON.stringify(
      settings
        .filter(({ keyword }) => keywords.includes(keyword))
        .map(({ keyword, values, criteria }) => [keyword, values, criteria])
        .sort(([left], [right]) => String(left).localeCompare(String(right))),
    );
  const known = loaded.get(load);
  if (known !== undefined && textOf(known) === textOf(config.settings)) return COMPLIANT;
  // Without its PID file, a reload leaves no evidence.
  const remedy = writtenMs === undefined ? 'restart sshd' : 'reload sshd';
  return doubtfulFinding(`${changed} changed after sshd (PID ${pid}) loaded it; ${remedy}`);
}

/** sshd writes its PID file after each start and reload. */
async function pidWrittenMs(path: string, pid: string): Promise<number | undefined> {
  const facts = await stat(path).catch(() => undefined);
  const text = facts?.isFile() ? await readFile(path, 'utf8').catch(() => '') : '';
  return text.trim() === pid ? facts?.mtimeMs : undefined;
}

/** The change time, because a copy can keep its modification time. A removal changes the parent. */
async function changedMs(path: string): Promise<number> {
  const found = await Promise.all([lstat(path), stat(path)]).catch(() => undefined);
  if (found !== undefined) return Math.max(...found.map(({ ctimeMs }) => ctimeMs));
  return path === '/' ? Number.POSITIVE_INFINITY : changedMs(posix.dirname(path));
}
