import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { AgentConnection } from '@/server/ingest/agent-connection';
import { agentRouter } from '@/server/ingest/agent-router';

const WANTED = {
  ...({ enforcement: true, desired: true, questions: true, alerts: true } as const),
  zones: { mayRelay: true, addresses: [] },
  packs: { handsOn: true },
};
const TOPICS = Object.keys(WANTED) as (keyof typeof WANTED)[];

/** Uses a session that echoes the name and input of each topic. */
function callerOfSession() {
  const topics = TOPICS.map((topic) => [
    topic === 'questions' ? 'requests' : topic,
    async function* (...words: unknown[]) {
      yield [topic, ...words.slice(0, -1)];
      await once(words.at(-1) as AbortSignal, 'abort');
    },
  ]);
  const connection = Object.fromEntries(topics) as AgentConnection;
  return agentRouter.createCaller({ connection, session: { opened: true, subscriptions: 0 } });
}

function saidOn(topic: keyof typeof WANTED): unknown[] {
  return WANTED[topic] === true ? [topic] : [topic, WANTED[topic]];
}

test('configuration is pushed on every requested topic', async () => {
  const heard: unknown[] = [];
  for await (const order of await callerOfSession().orders(WANTED)) {
    if (heard.push(order) === TOPICS.length) break;
  }
  expect(heard).toEqual(expect.arrayContaining(TOPICS.map((topic) => [topic, saidOn(topic)])));
});

test.each(TOPICS)('an agent before protocol 8 subscribes to %s separately', async (topic) => {
  const input = WANTED[topic] === true ? undefined : WANTED[topic];
  const orders = await callerOfSession()[topic](input as never);
  const { value } = await orders[Symbol.asyncIterator]().next();
  expect(value).toEqual(saidOn(topic));
});

test('subscriptions per connection are limited', async () => {
  const caller = callerOfSession();
  for (let count = 0; count < 12; count++) await caller.orders(WANTED);
  await expect(caller.orders(WANTED)).rejects.toThrow('Limit of 12 subscriptions');
});
