import type { Condition } from '@/common/alerting/alert';
import { declaredTraits } from '@/common/alerting/condition-meaning';
import { checkOf, externalSubject, nameInCheck } from '@/common/alerting/problem-sources';
import { clipped } from '@/common/base/text';
import { hashOfText } from '@/common/node/text-hash';
import { failedStatusText, isInTurn, type PatchRun } from '@/common/patching/patch-run';
import type { Sql } from '@/server/db/database';
import type { ProblemSource } from '@/server/platform/problem-source';
import { type PatchData, patchData } from './patch-data';
import type { HostOfRun } from './patch-store';

const RECENT_RUNS = 150;
const OUTPUT_LINES = 6;
const LINE_LENGTH_MAX = 160;

/** One problem for each run that needs an operator. It names no node, so no maintenance hides it. */
export function patchRunProblems(data: PatchData = patchData): ProblemSource {
  return {
    name: 'patch-run',
    async list({ sql, origin, known }) {
      const open = await data.findOpenRuns(sql);
      const failed =
        open.length === 0 ? [] : (await data.findUnfinishedHosts(sql)).filter(isFailed);
      return open.flatMap(({ id, state, reason, changedMs }): Condition[] => {
        const host = failed.find(({ runId }) => runId === id);
        if (state !== 'stopped' && host === undefined) return [];
        const subject = externalSubject(`patch-run-${id}`, checkOf('patch-run', id));
        const title = `Patch run ${id} ${host ? `stopped at ${host.name}` : 'is stopped'}`;
        const text = `${title}. ${host ? failureText(host) : reason}`;
        const sinceMs = known.get(subject.key)?.sinceMs ?? changedMs;
        return [{ ...subject, ...linkTo(id, origin), sinceMs, severity: 'critical', title, text }];
      });
    },
    async recovery({ check }, { sql }) {
      const run = await data.findRun(sql, Number(nameInCheck('patch-run', check)));
      return (
        run && { sinceMs: run.changedMs, text: endText(run, await data.findUnfinishedHosts(sql)) }
      );
    },
    expected: findExpectedWarnings,
  };
}

/** One problem for each schedule, so that further runs with the same gaps do not notify again. */
export function patchScheduleProblems(data: PatchData = patchData): ProblemSource {
  return {
    name: 'patch-schedule',
    list: async ({ sql, origin, known }) =>
      (await data.findIncompleteScheduledRuns(sql)).map(({ id, scheduleId, reason, changedMs }) => {
        const subject = externalSubject(
          `patch-schedule-${scheduleId}`,
          checkOf('patch-schedule', `${scheduleId}`),
        );
        const title = `Scheduled patch run ${id} is incomplete`;
        return {
          ...subject,
          ...linkTo(id, origin),
          sinceMs: known.get(subject.key)?.sinceMs ?? changedMs,
          severity: 'warning',
          title,
          text: `${title}.\n${reason}`,
          variant: hashOfText(reason),
        };
      }),
    async recovery({ check, sinceMs }, { sql }) {
      const schedule = await data.findRun(sql, Number(nameInCheck('patch-schedule', check)));
      if (schedule === undefined || schedule.state === 'cancelled') return undefined;
      const done = (await data.listRuns(sql, RECENT_RUNS)).filter(({ state }) => state === 'done');
      return {
        sinceMs: Math.max(sinceMs, ...done.map(({ changedMs }) => changedMs)),
        text: 'A later patch run was complete.',
      };
    },
  };
}

function linkTo(runId: number, origin: string): Pick<Condition, 'link'> {
  return origin === '' ? {} : { link: `${origin}/updates/${runId}` };
}

/**
 * The warnings that a patch run has probably caused and is about to resolve: those for a reboot or a
 * restart of a changed host in its turn, while the run is neither stopped nor paused.
 */
async function findExpectedWarnings(
  conditions: readonly Condition[],
  sql: Sql,
  nowMs: number,
): Promise<Condition[]> {
  const warnings = conditions.filter((condition) => {
    const { resolvedBy } = declaredTraits(condition);
    return (
      condition.severity === 'warning' && (resolvedBy === 'restart' || resolvedBy === 'reboot')
    );
  });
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

function failureText(host: HostOfRun): string {
  const { name, reason, output } = host;
  const lines = [...new Set(output.trim().split('\n'))].filter(Boolean).slice(-OUTPUT_LINES);
  return [
    reason,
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
