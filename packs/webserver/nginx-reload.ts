import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { nginxErrorReason } from './nginx-error';

const KEY = 'nginx_reload';
const SAMPLE_BYTES = 262_144;

const reloadState = z.object({
  master: z.string(),
  /** The workers at the last run. A successful reload replaces all of them. */
  workers: z.array(z.string()),
  cursor: fileCursor,
  problem: z.string(),
});

/**
 * Why the master process rejected its last reload signal, which it reports only in its error log.
 * @returns empty if it runs with its current configuration; `undefined` if that cannot be known
 */
export async function nginxReloadProblem(
  { host, memory }: CollectContext,
  pids: readonly string[],
): Promise<string | undefined> {
  const before = memory.get(KEY, reloadState);
  const titleOf = (pid: string): string => host.tryText(`/proc/${pid}/cmdline`) ?? '';
  const master = [before?.master ?? '', ...pids].find(
    (pid) => pids.includes(pid) && titleOf(pid).startsWith('nginx: master') && isOnHost(host, pid),
  );
  const path = master && host.readLink(`/proc/${master}/fd/2`);
  if (!master || !path?.startsWith('/') || /^\/(?:dev|proc)\//.test(path)) return undefined;
  const workers = (host.tryText(`/proc/${master}/task/${master}/children`) ?? '')
    .split(' ')
    .filter((pid) => pid !== '' && /^nginx: worker process(?! is)/.test(titleOf(pid)));
  const isSame = before?.master === master;
  const reasons: string[] = [];
  const onLine = (line: string): boolean => {
    // Follows the line with the address by half a second, so a run can fall between them.
    if (before?.problem && line.endsWith(': still could not bind()')) return true;
    if (line.startsWith(`[emerg] ${master}#`, 20)) reasons.push(nginxErrorReason(line));
    return true;
  };
  const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
  const cursor = await followFile(path, isSame ? before.cursor : undefined, options);
  const isOutdated = isSame && workers.some((pid) => before.workers.includes(pid));
  const reason = reasons.findLast(Boolean) ?? (reasons.length > 0 ? 'an error' : undefined);
  const latest = reason === undefined ? before?.problem : `${reason}; see ${path}`;
  const problem = isOutdated ? (latest ?? '') : '';
  memory.set(KEY, { master, workers, cursor, problem }, { isUrgent: problem !== before?.problem });
  return problem;
}

function isOnHost(host: Host, pid: string): boolean {
  return !/^NSpid:\t\d+\t/m.test(host.tryText(`/proc/${pid}/status`) ?? '');
}
