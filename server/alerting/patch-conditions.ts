import type { Condition } from '@/common/alerting/alert';
import { PATCH_SCHEDULE_CHECK } from '@/common/alerting/patch-schedule';
import { clipped } from '@/common/base/text';
import { hashOfText } from '@/common/node/text-hash';
import { failedStatusText, isInTurn, type PatchRun } from '@/common/patching/patch-run';
import type { Sql } from '@/server/db/database';
import { type PatchData, patchData } from '@/server/patching/patch-data';
import type { HostOfRun } from '@/server/patching/patch-store';
import { aboutNoNode } from './external-condition-queries';

const KEY = 'external:patch-run-';
const SCHEDULE_KEY = 'external:patch-schedule-';
const RESTART_CHECKS: readonly unknown[] = ['linux.reboot-required', 'linux.restart-required'];
const RECENT_RUNS = 150;
const OUTPUT_LINES = 6;
const LINE_LENGTH_MAX = 160;

/**
 * One condition for each run that needs an operator, or has just stopped needing one. It names no
 * node, so that no maintenance hides it.
 * @param known the previous conditions, by key
 */
export async function findPatchConditions(
  sql: Sql,
  origin: string,
  known: ReadonlyMap<string, Condition> = new Map(),
  data: PatchData = patchData,
): Promise<Condition[]> {
  const open = await data.findOpenRuns(sql);
  const hosts = open.length === 0 ? [] : await data.findUnfinishedHosts(sql);
  const failed = hosts.filter(isFailed);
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
    const run = isOver ? await data.findRun(sql, Number(key.slice(KEY.length))) : undefined;
    if (run === undefined) continue;
    conditions.push({ ...subjectOf(run), severity: 'ok', text: endText(run, hosts) });
  }
  return [...conditions, ...(await findScheduleConditions(sql, origin, known, data))];
}

/** One condition for each schedule, so that further runs with the same gaps do not notify again. */
async function findScheduleConditions(
  sql: Sql,
  origin: string,
  known: ReadonlyMap<string, Condition>,
  data: PatchData,
): Promise<Condition[]> {
  const runs = await data.findIncompleteScheduledRuns(sql);
  const conditions = runs.map(({ id, scheduleId, reason, changedMs }): Condition => {
    const key = `${SCHEDULE_KEY}${scheduleId}`;
    return {
      ...aboutNoNode(key, `${PATCH_SCHEDULE_CHECK}${scheduleId}`),
      ...(origin !== '' && { link: `${origin}/updates/${id}` }),
      sinceMs: known.get(key)?.sinceMs ?? changedMs,
      severity: 'warning',
      text: `Scheduled patch run ${id} is incomplete.\n${reason}`,
      variant: hashOfText(reason),
    };
  });
  for (const [key, before] of known) {
    const isOver = key.startsWith(SCHEDULE_KEY) && !conditions.some((one) => one.key === key);
    const schedule = isOver && (await data.findRun(sql, Number(key.slice(SCHEDULE_KEY.length))));
    // Without a condition, a cancelled schedule ends as no longer monitored.
    if (!schedule || schedule.state === 'cancelled') continue;
    const done = (await data.listRuns(sql, RECENT_RUNS)).filter(({ state }) => state === 'done');
    const sinceMs = Math.max(before.sinceMs, ...done.map(({ changedMs }) => changedMs));
    conditions.push({
      ...before,
      severity: 'ok',
      sinceMs,
      text: 'A later patch run was complete.',
    });
  }
  return conditions;
}

/**
 * The warnings that a patch run has probably caused and is about to resolve: those for a reboot or a
 * restart of a changed host in its turn, while the run is neither stopped nor paused.
 */
export async function findExpectedWarnings(
  sql: Sql,
  conditions: readonly Condition[],
  nowMs: number,
): Promise<Condition[]> {
  const warnings = conditions.filter(
    ({ check, severity }) => severity === 'warning' && RESTART_CHECKS.includes(check),
  );
  if (warnings.length === 0) return [];
  const running = (await patchData.findOpenRuns(sql)).filter(({ state }) => state === 'running');
  if (running.length === 0 || (await patchData.findHold(sql, nowMs)) !== undefined) return [];
  const hosts = (await patchData.findUnfinishedHosts(sql)).filter(
    ({ runId, state, isTouched }) =>
      isTouched && isInTurn(state) && running.some(({ id }) => id === runId),
  );
  return warnings.filter(({ nodeId }) => hosts.some((host) => host.nodeId === nodeId));
}

function isFailed({ state }: HostOfRun): boolean {
  return state === 'failed';
}

/** The first sentence becomes the title. */
function failureText(host: HostOfRun): string {
  const { runId, name, reason, output } = host;
  const lines = [...new Set(output.trim().split('\n'))].filter(Boolean).slice(-OUTPUT_LINES);
  return [
    `Patch run ${runId} stopped at ${name}. ${reason}`,
    `${name} ${failedStatusText(host)}.`,
    ...(lines.length === 0
      ? []
      : ['Output:', ...lines.map((line) => clipped(line, LINE_LENGTH_MAX))]),
  ].join('\n');
}

function endText({ id, state }: PatchRun, hosts: readonly HostOfRun[]): string {
  const retried = hosts.find(({ runId, isOut, isRetrying }) => runId === id && isOut && isRetrying);
  if (retried) return `An operator is retrying ${retried.name}, which is not verified yet.`;
  return state === 'cancelled'
    ? `Patch run ${id} is cancelled, and no failed host remains.`
    : `An operator continued patch run ${id}.`;
}
