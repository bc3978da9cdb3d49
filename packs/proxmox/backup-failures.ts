import type { History, JobProblem, TargetRecord } from './backup-history';
import { type BackupJob, includes, targetOf } from './backup-jobs';
import { type Cluster, type Guest, guestId, guestTitle } from './cluster';
import { type Item, someOf, timeText, worstOf } from './item';

export interface Backups {
  readonly cluster: Cluster;
  readonly jobs: readonly BackupJob[];
  readonly history: History;
}

/** How long the failure of a backup that no job will repeat is reported. */
const UNSCHEDULED_SECONDS = 7 * 86_400;

export function failureItems(backups: Backups): Item[] {
  const { allGuests, node } = backups.cluster;
  // The backup of a template can fail too.
  const local = allGuests.filter((guest) => guest.node === node);
  return [
    ...local.flatMap((guest) => guestItem(guest, backups) ?? []),
    ...jobItems(backups),
    ...deletedGuestItems(backups),
  ];
}

/** ` to pbs`, or nothing for the default target. */
export function targetText(target: string | undefined): string {
  return target ? ` to ${target}` : '';
}

/** A scheduled backup recovers only with a success on the same target. */
function guestItem(guest: Guest, { cluster, history }: Backups): Item | undefined {
  const name = guestId(guest);
  const records = history.guests[guest.vmid] ?? {};
  const latestSeconds = lastSuccess(records);
  const problems = Object.entries(records).flatMap(([target, record]): Item[] => {
    const { problem, scheduledSeconds, successSeconds = 0 } = record;
    if (problem === undefined) return [];
    const isOver =
      scheduledSeconds === undefined
        ? latestSeconds > problem.atSeconds ||
          cluster.nowSeconds - problem.atSeconds > UNSCHEDULED_SECONDS
        : successSeconds > problem.atSeconds;
    const text = `the backup of ${guestTitle(guest)}${targetText(target)} ${problemText(problem)}`;
    return isOver ? [] : [{ name, state: problem.state, text }];
  });
  if (problems.length > 0) return worstOf(problems);
  const failedSeconds = Object.values(records).map(({ problem }) => problem?.atSeconds ?? 0);
  // An expired failure is no recovery.
  if (latestSeconds <= Math.max(0, ...failedSeconds)) return undefined;
  const text = `${guestTitle(guest)} was backed up at ${timeText(latestSeconds)}`;
  return { name, state: 'ok', text };
}

/** A task that failed as a whole is one problem, until each of its guests has a later backup. */
function jobItems(backups: Backups): Item[] {
  const items = new Map<string, Item>();
  for (const problem of backups.history.jobProblems) {
    const item = jobItem(problem, backups);
    if (item === undefined) continue;
    items.set(item.name, worstOf([items.get(item.name) ?? item, item]) ?? item);
  }
  return [...items.values()];
}

function jobItem(problem: JobProblem, { cluster, jobs, history }: Backups): Item | undefined {
  const { target, requested, atSeconds } = problem;
  const name = `backup job${targetText(target)}`;
  const guests = cluster.guests.filter(
    ({ vmid }) => requested.length === 0 || requested.includes(vmid),
  );
  const matching = jobs.filter((job) => target === undefined || targetOf(job) === target);
  const scheduled = guests.filter((guest) => matching.some((job) => includes(job, guest)));
  const isRepeated = ({ vmid }: Guest, only?: string): boolean =>
    lastSuccess(history.guests[vmid] ?? {}, only) > atSeconds;
  const waiting = scheduled.filter((guest) => !isRepeated(guest, target));
  problem.isOver ||=
    scheduled.length > 0 ? waiting.length === 0 : guests.some((guest) => isRepeated(guest));
  if (problem.isOver)
    return { name, state: 'ok', text: `the ${name} has succeeded since its last problem` };
  if (waiting.length === 0 && cluster.nowSeconds - atSeconds > UNSCHEDULED_SECONDS)
    return undefined;
  const since = waiting.length > 0 ? `; no later backup of ${someOf(waiting.map(guestId))}` : '';
  return { name, state: problem.state, text: `the ${name} ${problemText(problem)}${since}` };
}

/** A job that lists a deleted guest ends with "job errors" on every run. */
function deletedGuestItems({ cluster, jobs }: Backups): Item[] {
  return jobs
    .filter(({ node }) => !node || node === cluster.node)
    .flatMap(({ id, vmid }) =>
      vmid
        .filter((one) => !cluster.configured.guests.has(one))
        .map((one): Item => {
          const text = `backup job ${id} fails for guest ${one}, which does not exist; remove it from the job`;
          return { name: `guest ${one}`, state: 'warning', text };
        }),
    );
}

function lastSuccess(records: Readonly<Record<string, TargetRecord>>, only?: string): number {
  const times = Object.entries(records)
    .filter(([target]) => only === undefined || target === only)
    .map(([, { successSeconds = 0 }]) => successSeconds);
  return Math.max(0, ...times);
}

function problemText({ state, text, atSeconds }: NonNullable<TargetRecord['problem']>): string {
  return `${state === 'critical' ? 'failed' : 'had a warning'} at ${timeText(atSeconds)}: ${text}`;
}
