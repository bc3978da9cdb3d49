// Unlike a storage's listing, task logs name failures, and never describe another cluster's guests.
import { z } from 'zod';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { AccessDeniedError, type Api, getAll, textual } from './api';
import { type BackupRun, parseBackupLog } from './backup-log';
import type { Cluster } from './cluster';
import { readTasks, type Task } from './tasks';

const problem = z.object({
  state: z.enum(['warning', 'critical']),
  text: z.string(),
  atSeconds: z.number(),
});

const archive = z.object({
  atSeconds: z.number(),
  stamp: z.string(),
  isFromPeer: z.boolean().optional(),
});

const targetRecord = z.object({
  successSeconds: z.number().optional(),
  /** The latest successes, newest first. */
  archives: z.array(archive).optional(),
  /** The latest problem, which a later success ends. */
  problem: problem.optional(),
  /** Since when a job has included the guest. */
  scheduledSeconds: z.number().optional(),
});

const jobProblem = problem.extend({
  target: z.string().optional(),
  requested: z.array(z.number()),
  /** Stored, so that a guest that is added later does not reopen it. */
  isOver: z.boolean().optional(),
});

/** Proxmox keeps only about a thousand tasks, so their results are stored. */
export const historyForm = z.object({
  /** By guest ID, then by target. */
  guests: z.record(z.string(), z.record(z.string(), targetRecord)),
  /** This node's tasks that failed as a whole. */
  jobProblems: z.array(jobProblem),
  /** The start time of each task whose log has been read. */
  read: z.record(z.string(), z.number()),
  /**
   * The local guests whose backups on other nodes have been looked up: 0, or the time of the
   * attempt if a node could not be read.
   */
  arrivals: z.record(z.string(), z.number()),
});

export type History = z.output<typeof historyForm>;
export type TargetRecord = z.output<typeof targetRecord>;
export type Archive = z.output<typeof archive>;
export type JobProblem = z.output<typeof jobProblem>;

/** For how long running backups excuse a missing one. */
export const RUNNING_SECONDS_MAX = 86_400;
const WINDOW_SECONDS = 35 * 86_400;
const JOB_PROBLEMS_MAX = 100;
const ARCHIVES_MAX = 5;

/** Adds unread task logs to a history, for as long as `hasBudget` allows. */
export class HistoryReader {
  readonly #api: Api;
  readonly #cluster: Cluster;
  readonly #history: History;
  readonly #hasBudget: () => boolean;

  constructor(api: Api, cluster: Cluster, history: History, hasBudget: () => boolean) {
    this.#api = api;
    this.#cluster = cluster;
    this.#history = history;
    this.#hasBudget = hasBudget;
  }

  /** @returns whether all logs are read, and the progress of the backups that are running */
  async readLocal(): Promise<{ isComplete: boolean; running: BackupRun[] }> {
    const { node, nowSeconds } = this.#cluster;
    const since = nowSeconds - WINDOW_SECONDS;
    const tasks = await readTasks(this.#api, node, { since, typefilter: 'vzdump' });
    const read = Object.entries(this.#history.read).filter(([, seconds]) => seconds >= since);
    this.#history.read = Object.fromEntries(read);
    const running: BackupRun[] = [];
    for (const task of tasks)
      if (task.isRunning && nowSeconds - task.startSeconds < RUNNING_SECONDS_MAX)
        running.push(await this.#readLog(node, task));
    return { isComplete: await this.#readLogs(node, tasks), running };
  }

  /**
   * Looks up the earlier backups of guests that are new on this node.
   * @returns whether that is complete
   */
  async readArrivals(vmids: readonly number[]): Promise<boolean> {
    const { peers, nowSeconds } = this.#cluster;
    const { arrivals, guests } = this.#history;
    const arrived = vmids.filter((vmid) => arrivals[vmid] === undefined);
    if (arrived.length === 0) return true;
    const known = arrived.flatMap((vmid) =>
      Object.values(guests[vmid] ?? {})
        .filter(({ scheduledSeconds }) => scheduledSeconds !== undefined)
        .map(({ successSeconds = 0 }) => successSeconds),
    );
    const since = Math.max(nowSeconds - WINDOW_SECONDS, Math.min(nowSeconds, ...known) - 86_400);
    const results = await Promise.all(
      peers.map(({ name, isOnline }) => (isOnline ? this.#readPeer(name, since) : 'failed')),
    );
    if (results.includes('incomplete')) return false;
    for (const vmid of arrived) arrivals[vmid] = results.includes('failed') ? nowSeconds : 0;
    return true;
  }

  async #readPeer(node: string, since: number): Promise<'complete' | 'incomplete' | 'failed'> {
    try {
      const tasks = await readTasks(this.#api, node, { since, typefilter: 'vzdump' });
      return (await this.#readLogs(node, tasks)) ? 'complete' : 'incomplete';
    } catch (error) {
      if (error instanceof ServiceError || error instanceof AccessDeniedError) return 'failed';
      throw error;
    }
  }

  /** Newest first, so that a failure is not reported before the success that ended it. */
  async #readLogs(node: string, tasks: readonly Task[]): Promise<boolean> {
    for (const task of tasks.toReversed()) {
      // The node, process ID and start time identify a task.
      const key = task.upid.split(':').slice(1, 5).join(':');
      if (task.isRunning || key in this.#history.read) continue;
      if (!this.#hasBudget()) return false;
      // A time in the future would hide every later result.
      const atSeconds = Math.min(task.endSeconds, this.#cluster.nowSeconds);
      this.#add(await this.#readLog(node, task), atSeconds, node === this.#cluster.node);
      this.#history.read[key] = task.startSeconds;
    }
    return true;
  }

  async #readLog(node: string, task: Task): Promise<BackupRun> {
    const path = `/nodes/${node}/tasks/${encodeURIComponent(task.upid)}/log`;
    const log = await getAll(this.#api, path, z.object({ t: textual.catch('') }));
    return parseBackupLog(
      task,
      log.map(({ t }) => t),
    );
  }

  #add(run: BackupRun, atSeconds: number, isLocal: boolean): void {
    for (const [vmid, found] of run.guests) {
      const record = recordOf(this.#history, vmid, run.target ?? '');
      const stamp = run.stamps.get(vmid) ?? '';
      if (found?.state !== 'critical')
        addSuccess(record, { atSeconds, stamp, isFromPeer: !isLocal || undefined });
      if (found !== undefined && atSeconds >= (record.problem?.atSeconds ?? 0))
        record.problem = { ...found, atSeconds };
    }
    if (run.problem === undefined || !isLocal) return;
    const { target, requested } = run;
    const added: JobProblem = { ...run.problem, atSeconds, target, requested: [...requested] };
    const newestFirst = [added, ...this.#history.jobProblems].sort(
      (a, b) => b.atSeconds - a.atSeconds,
    );
    const keys = newestFirst.map((one) => JSON.stringify([one.state, one.target, one.requested]));
    this.#history.jobProblems = newestFirst
      .filter((_, index) => keys.indexOf(keys[index] ?? '') === index)
      .slice(0, JOB_PROBLEMS_MAX);
  }
}

function addSuccess(record: TargetRecord, added: Archive): void {
  record.successSeconds = Math.max(record.successSeconds ?? 0, added.atSeconds);
  record.archives = [added, ...(record.archives ?? [])]
    .sort((a, b) => b.atSeconds - a.atSeconds)
    .slice(0, ARCHIVES_MAX);
}

export function recordOf({ guests }: History, vmid: number, target: string): TargetRecord {
  const targets = guests[vmid] ?? {};
  const record = (Object.hasOwn(targets, target) && targets[target]) || {};
  guests[vmid] = { ...targets, [target]: record };
  return record;
}
