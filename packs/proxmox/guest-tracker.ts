import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { type Api, get, numeric } from './api';
import { type Cluster, type Guest, guestId, guestTitle, hasTag } from './cluster';
import { type GuestRecord, guestRecord, hasChanged, withStatus, withTask } from './guest-record';
import { type Circumstances, guestStatus } from './guest-status';
import type { Item } from './item';
import { readTasks, type Task } from './tasks';

const MEMORY_KEY = 'proxmox:guests';
const TASKS_INTERVAL_SECONDS = 300;
const TASKS_OVERLAP_SECONDS = 600;
/** By then the check has confirmed the problem, even if it never saw the guest running. */
const FORGETTABLE_AFTER_RUNS = 6;
const DESTROYED_KEPT_SECONDS = 40 * 86_400;
/** Spreads the requests for a host with many stopped guests over several runs. */
const CONFIGS_PER_RUN = 25;

const stateForm = z.object({
  records: z.record(z.string(), guestRecord),
  /** When a guest with this ID was last destroyed. The ID may have been reused. */
  destroyed: z.record(z.string(), z.number()),
  tasksReadSeconds: z.number(),
  /** The start of the oldest task whose result is not known yet. */
  tasksSinceSeconds: z.number(),
  /** A guest's status depends on a task that may end at any time. */
  isUnsettled: z.boolean(),
});

type State = z.output<typeof stateForm>;
type Context = Pick<CollectContext, 'memory' | 'parameters'>;

const EMPTY: State = {
  records: {},
  destroyed: {},
  tasksReadSeconds: 0,
  tasksSinceSeconds: 0,
  isUnsettled: true,
};

export function destroyedGuests({ memory }: Context): Readonly<Record<string, number>> {
  return memory.get(MEMORY_KEY, stateForm)?.destroyed ?? {};
}

/** Learns which guests should run from their status and the node's tasks. */
export async function trackGuests(api: Api, cluster: Cluster, context: Context): Promise<Item[]> {
  const before = context.memory.get(MEMORY_KEY, stateForm) ?? EMPTY;
  const { nowSeconds, guests } = cluster;
  const isChanged = guests.some((guest) => {
    const record = before.records[guest.vmid];
    return record === undefined || hasChanged(record, guest);
  });
  const isDue = Math.abs(nowSeconds - before.tasksReadSeconds) >= TASKS_INTERVAL_SECONDS;
  const since = Math.min(before.tasksSinceSeconds, nowSeconds) - TASKS_OVERLAP_SECONDS;
  const needsTasks = isChanged || isDue || before.isUnsettled;
  const tasks = needsTasks ? await readTasks(api, cluster.node, { since }) : [];
  const runningTasks = tasks.filter(({ isRunning }) => isRunning);
  const state = needsTasks ? afterTasks(before, tasks, nowSeconds) : before;
  const records = await updatedRecords(api, cluster, before.records, tasks);
  const tags = context.parameters.texts('on_demand_tags');
  const items = guests.flatMap((guest) => {
    const now = { cluster, runningTasks, isOnDemand: hasTag(guest, tags) };
    const record = records[guest.vmid];
    return (record && itemOf(guest, record, now)) ?? [];
  });
  const isUnsettled = items.some((item) => item.state === 'skipped');
  context.memory.set(MEMORY_KEY, { ...state, records, isUnsettled }, { isUrgent: isChanged });
  return items;
}

function afterTasks(state: State, tasks: readonly Task[], nowSeconds: number): State {
  const destroyed = [
    ...Object.entries(state.destroyed),
    ...tasks
      .filter(({ type, hasSucceeded }) => hasSucceeded && /^(?:qm|vz)destroy$/.test(type))
      .map(({ vmid, endSeconds }) => [String(vmid), endSeconds] as const),
  ].filter(([, seconds]) => nowSeconds - seconds < DESTROYED_KEPT_SECONDS);
  const oldest = tasks.find(({ isRunning }) => isRunning);
  return {
    ...state,
    destroyed: Object.fromEntries(destroyed),
    tasksReadSeconds: nowSeconds,
    tasksSinceSeconds: oldest?.startSeconds ?? nowSeconds,
  };
}

/** Drops the records of guests that were migrated, destroyed or converted to templates. */
async function updatedRecords(
  api: Api,
  cluster: Cluster,
  before: State['records'],
  tasks: readonly Task[],
): Promise<State['records']> {
  const hidden = Object.entries(before).filter(([id]) =>
    cluster.hidden.guests.includes(Number(id)),
  );
  const records = Object.fromEntries(hidden);
  let configsLeft = CONFIGS_PER_RUN;
  for (const guest of cluster.guests) {
    let record: GuestRecord = before[guest.vmid] ?? { firstSeenSeconds: cluster.nowSeconds };
    for (const task of tasks.filter(({ vmid }) => vmid === guest.vmid))
      record = withTask(record, task, guest);
    record = withStatus(record, guest, cluster);
    if (needsConfig(record, cluster) && configsLeft-- > 0) {
      const startsAtBoot = await readStartsAtBoot(api, guest);
      record = { ...record, startsAtBoot, configSeconds: cluster.nowSeconds };
    }
    records[guest.vmid] = record;
  }
  return records;
}

/** The setting is read again after a boot, because it may have changed while the guest was off. */
function needsConfig(record: GuestRecord, { bootSeconds }: Cluster): boolean {
  if (record.downSeconds === undefined || (record.run ?? record.task) === undefined) return false;
  return record.configSeconds === undefined || record.configSeconds < bootSeconds;
}

async function readStartsAtBoot(api: Api, { node, type, vmid }: Guest): Promise<boolean> {
  const form = z.object({ onboot: numeric.optional() });
  return (await get(api, `/nodes/${node}/${type}/${vmid}/config`, form)).onboot === 1;
}

/** Also counts the failure in the record. */
function itemOf(guest: Guest, record: GuestRecord, now: Circumstances): Item | undefined {
  const status = guestStatus(guest, record, now);
  if (status === undefined) {
    record.failedRuns = undefined;
    return undefined;
  }
  const { state, text, isDown = false } = status;
  if (isDown) record.failedRuns = Math.min(FORGETTABLE_AFTER_RUNS, (record.failedRuns ?? 0) + 1);
  return {
    name: guestId(guest),
    state,
    text: `${guestTitle(guest)} ${text}`,
    is_forgettable: isDown && record.failedRuns === FORGETTABLE_AFTER_RUNS,
  };
}
