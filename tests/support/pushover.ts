import { z } from 'zod';
import { startReceiver } from '../common/node/delivery/receiver';

export const PUSHOVER_TOKEN = 't'.repeat(30);
export const PUSHOVER_USER = 'u'.repeat(30);
export const PUSHOVER_URL = `pushover://:${PUSHOVER_TOKEN}@${PUSHOVER_USER}/`;

/** The parameters and limits of https://pushover.net/api. */
const message = z
  .strictObject({
    token: z.literal(PUSHOVER_TOKEN),
    user: z.literal(PUSHOVER_USER),
    title: z.string().max(250),
    message: z.string().min(1).max(1_024),
    priority: z.int().min(-2).max(2),
    retry: z.int().min(30).optional(),
    expire: z.int().max(10_800).optional(),
    tags: z.string().regex(/^\w+$/).optional(),
    device: z
      .string()
      .regex(/^[\w,-]+$/)
      .optional(),
    sound: z.string().optional(),
    url: z.url().max(512).optional(),
    url_title: z.string().max(100).optional(),
  })
  .refine(({ priority, retry, expire }) => priority < 2 || (retry && expire));

/** A Pushover service that tracks which emergencies still repeat. */
export async function startPushover() {
  const messages: z.infer<typeof message>[] = [];
  const cancelled = new Set<unknown>();
  function cancel(tag: string) {
    for (const one of messages) if (one.tags === tag) cancelled.add(one);
  }
  const receiver = await startReceiver(({ path, body }) => {
    if (service.isDown) return { status: 503 };
    const [, tag] = /^\/1\/receipts\/cancel_by_tag\/(\w+)\.json$/.exec(path) ?? [];
    if (tag !== undefined && body === `token=${PUSHOVER_TOKEN}`) {
      cancel(tag);
      return { body: '{"status":1}' };
    }
    if (path !== '/1/messages.json') return { status: 404 };
    const { data, error } = message.safeParse(JSON.parse(body));
    if (error) return { status: 400, body: JSON.stringify({ status: 0, errors: [error.message] }) };
    messages.push(data);
    return { body: '{"status":1}' };
  });
  const service = {
    ...receiver,
    messages,
    isDown: false,
    ringing: () => messages.filter((one) => one.priority === 2 && !cancelled.has(one)),
    reset: () => void messages.splice(0),
  };
  return service;
}
