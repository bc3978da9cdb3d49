import { z } from 'zod';
import { type Api, getAll, numeric, requirePrivilege, textual } from './api';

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
