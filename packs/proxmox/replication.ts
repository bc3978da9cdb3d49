import { z } from 'zod';
import { type Api, get, numeric, textual } from './api';
import type { Cluster } from './cluster';
import { type Item, pending, reasonText, timeText } from './item';

const jobForm = z.object({
  id: textual,
  target: textual,
  disable: numeric.default(0),
  remove_job: z.string().nullish(),
  fail_count: numeric.default(0),
  error: textual.nullish(),
  last_sync: numeric.default(0),
  next_sync: numeric.default(0),
  /** Set while the job runs. */
  pid: numeric.nullish(),
});

type Job = z.output<typeof jobForm>;

export async function readReplication(
  api: Api,
  { node, peers, nowSeconds }: Cluster,
  lateSeconds: number,
): Promise<Item[]> {
  if (peers.length === 0) return [];
  const jobs = await get(api, `/nodes/${node}/replication`, z.array(jobForm));
  return jobs
    .filter((job) => job.disable !== 1 && (!job.remove_job || job.fail_count > 0))
    .map((job) => itemOf(job, nowSeconds - lateSeconds));
}

function itemOf(job: Job, deadlineSeconds: number): Item {
  const name = `replication ${job.id}`;
  const item = (state: Item['state'], text: string): Item => ({
    name,
    state,
    text: `${name} to ${job.target} ${text}`,
  });
  if (job.fail_count > 0 || job.error) {
    const reason = reasonText(job.error ?? 'no reason given');
    return item(job.fail_count > 1 ? 'critical' : 'warning', `failed: ${reason}`);
  }
  if (job.last_sync === 0 && job.pid)
    return pending(name, `${name} to ${job.target} is running for the first time`);
  if (job.last_sync === 0) return item('warning', 'has never completed');
  return job.next_sync > 0 && job.next_sync < deadlineSeconds
    ? item('warning', `is late: it last completed at ${timeText(job.last_sync)}`)
    : item('ok', 'is on schedule');
}
