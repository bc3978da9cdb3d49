import type { Condition } from '@/common/alerting/alert';
import type { PatchRun } from '@/common/patching/patch-run';
import type { Sql } from '@/server/db/database';
import {
  findOpenRuns,
  findRun,
  findUnfinishedHosts,
  type HostOfRun,
} from '@/server/patching/patch-store';
import { aboutNoNode } from './external-condition-queries';

const KEY = 'external:patch-run-';
const OUTPUT_LINES = 8;
const OUTPUT_LENGTH_MAX = 600;

/**
 * One condition for each run that needs an operator, or has just stopped needing one. It names no
 * node, so that no maintenance hides it.
 * @param known the previous conditions, by key
 */
export async function findPatchConditions(
  sql: Sql,
  origin: string,
  known: ReadonlyMap<string, Condition> = new Map(),
): Promise<Condition[]> {
  const open = await findOpenRuns(sql);
  const failed = open.length === 0 ? [] : (await findUnfinishedHosts(sql)).filter(isFailed);
  const subjectOf = ({ id, changedMs }: PatchRun) => ({
    ...aboutNoNode(`${KEY}${id}`, `patch.run-${id}`),
    ...(origin !== '' && { link: `${origin}/updates/${id}` }),
    sinceMs: changedMs,
  });
  const stopped = open.filter(
    ({ id, state }) => state === 'stopped' || failed.some(({ runId }) => runId === id),
  );
  const conditions = stopped.map((run): Condition => {
    const subject = subjectOf(run);
    const before = known.get(subject.key);
    const host = failed.find(({ runId }) => runId === run.id);
    const text = host ? failureText(host) : `Patch run ${run.id} is stopped. ${run.reason}`;
    return { ...subject, sinceMs: before?.sinceMs ?? subject.sinceMs, severity: 'critical', text };
  });
  for (const key of known.keys()) {
    const isOver = key.startsWith(KEY) && !conditions.some((one) => one.key === key);
    const run = isOver ? await findRun(sql, Number(key.slice(KEY.length))) : undefined;
    if (run === undefined) continue;
    const text = `An operator ${run.state === 'cancelled' ? 'cancelled' : 'resumed'} patch run ${run.id}.`;
    conditions.push({ ...subjectOf(run), severity: 'ok', text });
  }
  return conditions;
}

function isFailed({ state }: HostOfRun): boolean {
  return state === 'failed';
}

function failureText({ runId, name, reason, isOut, output }: HostOfRun): string {
  const end = output.trim().split('\n').slice(-OUTPUT_LINES).join('\n').slice(-OUTPUT_LENGTH_MAX);
  return [
    `Patch run ${runId} stopped at ${name}: ${reason}`,
    isOut ? `${name} keeps its turn until you retry or release it.` : `${name} was not changed.`,
    ...(end === '' ? [] : ['Output:', end]),
  ].join('\n');
}
