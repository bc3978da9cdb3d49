import { z } from 'zod';
import { type Api, get, getAll, numeric, requirePrivilege, textual } from './api';

const taskForm = z
  .object({
    upid: z.string(),
    type: z.string(),
    id: textual.nullish(),
    starttime: numeric,
    endtime: numeric.nullish(),
    status: textual.nullish(),
  })
  .transform(({ upid, type, id, starttime, endtime, status }) => ({
    upid,
    type,
    /** The guest, if the task concerns exactly one. */
    vmid: /^\d+$/.test(id ?? '') ? Number(id) : undefined,
    startSeconds: starttime,
    endSeconds: endtime ?? starttime,
    /** `OK`, `WARNINGS: 2` or an error message. */
    status: status ?? 'unknown status',
    isRunning: (endtime ?? null) === null && (status ?? 'RUNNING') === 'RUNNING',
    hasSucceeded: /^(?:OK|WARNINGS: \d+)$/.test(status ?? ''),
  }));

export type Task = z.output<typeof taskForm>;

/** A node's running and finished tasks, oldest first. */
export async function readTasks(
  api: Api,
  node: string,
  filter: { readonly since: number; readonly typefilter?: string },
): Promise<Task[]> {
  // Without it, the list silently omits the tasks of other users.
  await requirePrivilege(api, `/nodes/${node}`, 'Sys.Audit');
  const since = Math.max(0, filter.since);
  const query = { ...filter, since, source: 'all' };
  const tasks = await getAll(api, `/nodes/${node}/tasks`, taskForm, query);
  return tasks.reverse().sort((a, b) => a.startSeconds - b.startSeconds);
}

/** A finished task that may have removed backups. One that failed may have removed some. */
export interface Deletion {
  readonly upid: string;
  readonly storage: string;
}

/** The API's schema guarantees only the `upid`. */
const recentForm = z.object({
  upid: z.string(),
  type: z.string().nullish(),
  id: textual.nullish(),
  endtime: numeric.nullish(),
});

/** The recent ones of all nodes, because any of them can delete from shared storage. */
export async function readDeletions(api: Api): Promise<Deletion[]> {
  return (await get(api, '/cluster/tasks', z.array(recentForm)))
    .filter(({ type, endtime }) => endtime && (type === 'imgdel' || type === 'prunebackups'))
    .map(({ upid, id }) => ({ upid, storage: (id ?? '').replace(/^\d+@/, '') }));
}
