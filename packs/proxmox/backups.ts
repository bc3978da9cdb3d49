import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Api } from './api';
import { ageItems } from './backup-age';
import { type Backups, failureItems } from './backup-failures';
import { type History, HistoryReader, historyForm, recordOf } from './backup-history';
import { type BackupJob, includes, readBackupJobs, type Schedules, targetOf } from './backup-jobs';
import type { BackupListings } from './backup-listings';
import { BackupPresence } from './backup-presence';
import { type Cluster, guestId, guestTitle, hasTag } from './cluster';
import { destroyedGuests } from './guest-tracker';
import { type Item, pending } from './item';
import { readDeletions } from './tasks';

export interface BackupReading {
  readonly jobs: readonly BackupJob[];
  readonly failures: readonly Item[];
  readonly ages: readonly Item[];
  /** More task logs are waiting to be read. */
  readonly isPartial: boolean;
}

type Context = Pick<CollectContext, 'host' | 'memory' | 'parameters'>;

const MEMORY_KEY = 'proxmox:backups';
const LOGS_PER_RUN = 200;
const LOGS_BUDGET_MS = 5_000;
const FIRST_LISTING_WAIT_MS = 4_000;

interface Kept {
  readonly schedules: Schedules;
  readonly listings: BackupListings;
}

export async function readBackups(
  api: Api,
  cluster: Cluster,
  context: Context,
  kept: Kept,
): Promise<BackupReading> {
  const reading = await readOnce(api, cluster, context, kept);
  // Until the first listing, no guest can be judged.
  const hasListing = await kept.listings.awaitFirst(FIRST_LISTING_WAIT_MS);
  return hasListing ? await readOnce(api, cluster, context, kept) : reading;
}

async function readOnce(
  api: Api,
  cluster: Cluster,
  context: Context,
  { schedules, listings }: Kept,
): Promise<BackupReading> {
  const { host, memory, parameters } = context;
  schedules.prune();
  // Before the tasks, which then include every backup that pruned what a listing lacks.
  const results = listings.results(host.nowMs());
  const jobs = await readBackupJobs(api, schedules, cluster.nowSeconds);
  const empty = { guests: {}, jobProblems: [], read: {}, arrivals: {} };
  const history = memory.get(MEMORY_KEY, historyForm) ?? empty;
  const backups = { cluster, jobs, history };
  const untilMs = host.nowMs() + LOGS_BUDGET_MS;
  let logsLeft = LOGS_PER_RUN;
  const hasBudget = (): boolean => logsLeft-- > 0 && host.nowMs() < untilMs;
  const reader = new HistoryReader(api, cluster, history, hasBudget);
  try {
    noteSchedules(backups);
    const { isComplete, running } = await reader.readLocal();
    const scheduled = cluster.guests.filter((guest) => jobs.some((job) => includes(job, guest)));
    if (!isComplete || !(await reader.readArrivals(scheduled.map(({ vmid }) => vmid)))) {
      const reason = 'the Proxmox backup status is pending: earlier task logs are still being read';
      const waiting = [{ ...pending('backup status', reason), is_list: true }];
      return { jobs, failures: waiting, ages: waiting, isPartial: true };
    }
    prune(history, cluster, destroyedGuests(context));
    const presence = new BackupPresence(backups, results, parameters.texts('unlisted_storage'));
    const wanted = presence.wanted();
    const deletions = wanted.length > 0 ? await readDeletions(api) : [];
    for (const [place, seconds] of wanted) listings.refresh(host, place, seconds, deletions);
    const ages = await ageItems(backups, {
      presence,
      deadlineSeconds: cluster.nowSeconds - 3_600 * parameters.number('backup_late_hours'),
      running,
      nextRun: (job, afterSeconds) => schedules.nextRun(api, job, afterSeconds),
    });
    return { jobs, failures: failureItems(backups), ages, isPartial: false };
  } finally {
    memory.set(MEMORY_KEY, history);
  }
}

/** @param inUse the names of guests that should run; others raise no new problem */
export function coverageItems(
  { guests }: Cluster,
  jobs: readonly BackupJob[],
  inUse: ReadonlySet<string>,
  exemptTags: readonly string[],
): Item[] {
  const advice = exemptTags[0] ? `; add it to one, or tag it ${exemptTags[0]}` : '';
  return guests.flatMap((guest): Item[] => {
    const [name, title] = [guestId(guest), guestTitle(guest)];
    if (jobs.some((job) => includes(job, guest)))
      return [{ name, state: 'ok', text: `${title} is in a backup job` }];
    if (hasTag(guest, exemptTags)) return [];
    const state = inUse.has(name) ? 'warning' : 'skipped';
    return [{ name, state, text: `${title} is in no enabled backup job${advice}` }];
  });
}

/** Includes the guests of other nodes, so that a migration does not restart the wait. */
function noteSchedules({ cluster, jobs, history }: Backups): void {
  for (const guest of cluster.allGuests) {
    const targets = jobs.filter((job) => includes(job, guest)).map(targetOf);
    for (const target of targets)
      recordOf(history, guest.vmid, target).scheduledSeconds ??= cluster.nowSeconds;
    for (const [target, record] of Object.entries(history.guests[guest.vmid] ?? {}))
      if (!targets.includes(target)) record.scheduledSeconds = undefined;
  }
}

/** A new guest must not inherit the backups of a destroyed one with the same ID. */
function prune(
  history: History,
  { configured, node }: Cluster,
  destroyed: Readonly<Record<string, number>>,
): void {
  const kept = <Value>(byId: Record<string, Value>, keeps: (owner?: string) => boolean) =>
    Object.fromEntries(
      Object.entries(byId).filter(([id]) => keeps(configured.guests.get(Number(id)))),
    );
  history.guests = kept(history.guests, (owner) => owner !== undefined);
  history.arrivals = kept(history.arrivals, (owner) => owner === node);
  for (const [id, seconds] of Object.entries(destroyed)) {
    for (const record of Object.values(history.guests[id] ?? {})) {
      if ((record.successSeconds ?? 0) <= seconds) record.successSeconds = undefined;
      record.archives = record.archives?.filter(({ atSeconds }) => atSeconds > seconds);
      if ((record.problem?.atSeconds ?? 0) <= seconds) record.problem = undefined;
      record.scheduledSeconds &&= Math.max(record.scheduledSeconds, seconds);
    }
  }
}
