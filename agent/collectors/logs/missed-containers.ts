import { z } from 'zod';
import { timeLimit } from '../network/time-limit';
import type { ContainerLog } from './container-log';

const LIMIT_MS = 2_000;
const LENGTH_MAX = 1_000_000;

const startEvent = z.object({
  Actor: z.object({ ID: z.string(), Attributes: z.object({ name: z.string() }) }),
});

/**
 * Whether a third container ran under the name between the previous one and this one.
 * @param previous the container of the last run, and the time of that run
 */
export async function hasMissedContainer(
  { api, id, name }: ContainerLog,
  previous: { readonly id: string; readonly atMs: number },
  { nowMs, signal }: { readonly nowMs: number; readonly signal: AbortSignal },
): Promise<boolean> {
  const query = new URLSearchParams({
    since: (previous.atMs / 1_000).toFixed(3),
    ...(api.podmanVersion === undefined
      ? { until: (nowMs / 1_000).toFixed(3) }
      : { stream: 'false' }),
    filters: JSON.stringify({ type: ['container'], event: ['start'] }),
  });
  let text = '';
  try {
    for await (const chunk of await api.open(`/events?${query}`, timeLimit(signal, LIMIT_MS))) {
      text += String(chunk);
      if (text.length > LENGTH_MAX) return true;
    }
  } catch {
    // Without any events, a missed container cannot be excluded.
    if (text === '') return true;
  }
  return text
    .split('\n')
    .slice(0, -1)
    .some((line) => {
      const { ID, Attributes } = startEvent.safeParse(JSON.parse(line || '{}')).data?.Actor ?? {};
      return Attributes?.name === name && ID !== id && ID !== previous.id;
    });
}
