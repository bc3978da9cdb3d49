import { z } from 'zod';
import { type Api, get, numeric, requirePrivilege, textual } from './api';
import type { Guest } from './cluster';

const idList = textual
  .nullish()
  .transform((list) => (list?.match(/\d+/g) ?? []).map((id) => Number(id)));

const jobForm = z.object({
  id: textual,
  enabled: numeric.default(1),
  schedule: textual.nullish(),
  storage: textual.nullish(),
  dumpdir: z.string().nullish(),
  node: textual.nullish(),
  pool: textual.nullish(),
  all: numeric.default(0),
  vmid: idList,
  exclude: idList,
});

export type BackupJob = z.output<typeof jobForm>;

/** The jobs that will run again. `/cluster/backup-info/not-backed-up` also counts disabled ones. */
export async function readBackupJobs(
  api: Api,
  schedules: Schedules,
  nowSeconds: number,
): Promise<BackupJob[]> {
  const all = await get(api, '/cluster/backup', z.array(jobForm));
  // A time that changes once a day keeps the answer cached.
  const todaySeconds = nowSeconds - (nowSeconds % 86_400);
  const jobs: BackupJob[] = [];
  for (const job of all.filter(({ enabled }) => enabled === 1))
    if (Number.isFinite(await schedules.nextRun(api, job, todaySeconds))) jobs.push(job);
  // Otherwise the pool of a guest is hidden.
  for (const pool of new Set(jobs.flatMap((job) => job.pool || [])))
    await requirePrivilege(api, `/pool/${pool}`, 'Pool.Audit');
  return jobs;
}

export function includes(job: BackupJob, guest: Guest): boolean {
  if (job.node && job.node !== guest.node) return false;
  if (job.pool) return job.pool === guest.pool;
  if (job.vmid.length > 0) return job.vmid.includes(guest.vmid);
  // An exclusion implies all other guests.
  return (job.all === 1 || job.exclude.length > 0) && !job.exclude.includes(guest.vmid);
}

/** A storage or directory; empty for the node's default. */
export function targetOf({ storage, dumpdir }: BackupJob): string {
  return storage ?? dumpdir ?? '';
}

/** Proxmox's own evaluation of job schedules, which are in the host's time zone. */
export class Schedules {
  #answers = new Map<string, number>();
  #previous = new Map<string, number>();

  /** Drops the answers that have not been used since the previous call. */
  prune(): void {
    this.#previous = this.#answers;
    this.#answers = new Map();
  }

  /** The job's first run after a time; infinite if it never runs again. */
  async nextRun(api: Api, { id, schedule }: BackupJob, afterSeconds: number): Promise<number> {
    if (!schedule) throw new Error(`job ${id} has no schedule; this needs Proxmox VE 7.1 or later`);
    const key = `${afterSeconds} ${schedule}`;
    let seconds = this.#answers.get(key) ?? this.#previous.get(key);
    if (seconds === undefined) {
      const form = z.array(z.object({ timestamp: numeric }));
      const query = { schedule, starttime: afterSeconds, iterations: 1 };
      const [first] = await get(api, '/cluster/jobs/schedule-analyze', form, query);
      seconds = first?.timestamp ?? Number.POSITIVE_INFINITY;
    }
    this.#answers.set(key, seconds);
    return seconds;
  }
}
