import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkPack } from './check-file';
import { RunningChecks } from './running-checks';

const compared = (value: string) =>
  `compare_with_history('orders', ${value}, 'below', unit='a minute')`;
const SHOPS = `summary: Orders
interval: 30s
for_each: "{{collector.shop.sites}}"
skip_if: "not is_missing({{item.closed}})"
variables:
  orders: "${compared('{{item.orders}}')}"
  suspends: "file_exists('/etc/shop')"
warning_if: "file_exists('/srv') and ${compared('{{item.orders}}')}['unusual']"
ok_output: "{{variables.orders.text}}"
warning_output: "{{variables.orders.text}}"
`;
const WHOLE = `summary: Orders
interval: 30s
warning_if: "${compared('{{collector.shop.orders}}')}['unusual']"
`;
const ALERT =
  'orders warning: eu: orders: 2 a minute (usually 40 a minute). To accept this level as normal, select Forget';

function start(text = SHOPS) {
  const agent = new RunningChecks(checkPack({ orders: text }));
  const see = (minutes: number, orders: number, more = {}) => {
    agent.data = { shop: { orders, sites: { eu: { orders, ...more }, us: { orders: 1 } } } };
    return agent.collect(2 * minutes);
  };
  return { agent, see, report: () => agent.runner.report('orders') };
}

test('unchanged data is learned for 25 minutes, however often it is evaluated', async () => {
  const { agent, see, report } = start();
  for (let minute = 0; minute < 25; minute++) {
    expect(await see(1, 40)).toEqual([]);
    await agent.runner.explain('orders', 'eu');
    await agent.runner.run('orders');
    if (minute < 24) expect(report().state).toBe('pending');
    if (minute === 9) expect(report().output).toContain('learning the usual range for 16 more min');
  }
  await see(1, 40);
  expect(report()).toMatchObject({
    state: 'ok',
    output:
      'eu: orders: 40 a minute (usually 40 a minute); us: orders: 1 a minute (usually 1 a minute)',
  });
});

test('an alert survives a crash and a restart, and ends when the value returns', async () => {
  const { agent, see } = start();
  await see(20, 40);
  agent.restart();
  await see(7, 40);
  expect(await see(6, 2)).toEqual([ALERT]);
  agent.crash();
  expect(await see(40, 2)).toEqual([]);
  agent.restart();
  expect(await see(2, 2)).toEqual([]);
  expect(await see(4, 40)).toEqual(['orders ok: eu: orders: 40 a minute (usually 40 a minute)']);
});

test('Forget accepts the new level, and a further drop alerts again', async () => {
  const { agent, see } = start();
  await see(27, 40);
  await see(6, 2);
  expect(agent.runner.forget('us')).toEqual([]);
  expect(agent.runner.forget('eu')).toEqual(['test.orders']);
  await see(5, 2);
  expect(agent.states('orders')).toEqual({ eu: 'pending', us: 'ok' });
  expect(await see(25, 2)).toEqual([]);
  expect(await see(6, 0)).toEqual([expect.stringContaining('0 a minute (usually 2 a minute)')]);
});

test('a skipped item keeps its history, and learns nothing', async () => {
  const { see } = start();
  await see(27, 40);
  await see(40, 2, { closed: true });
  expect(await see(6, 2)).toEqual([ALERT]);
});

test('an item that left during its alert and returns at its usual level does not alert', async () => {
  const { agent, see } = start();
  await see(27, 40);
  await see(6, 2);
  agent.data = { shop: { sites: {} } };
  expect(await agent.collect(4)).toEqual([expect.stringContaining('no longer checked')]);
  expect(await see(5, 40)).toEqual([]);
});

test('a damaged history is learned again, without ending the alert at once', async () => {
  const { agent, see } = start();
  await see(27, 40);
  await see(6, 2);
  agent.runner.stop();
  writeFileSync(join(agent.directory, 'baselines.json'), '{"test.orders":{"series":7}}');
  agent.crash();
  expect(await see(10, 2)).toEqual([]);
  expect(agent.states('orders')).toEqual({ eu: 'warning', us: 'pending' });
});

test('a check without items is pending while it learns, and is forgotten by its ID', async () => {
  const { agent, see, report } = start(WHOLE);
  await see(5, 40);
  expect(report()).toMatchObject({ state: 'pending', output: 'Orders (learning the usual range)' });
  await see(22, 40);
  await see(6, 2);
  expect(report().state).toBe('warning');
  expect(report().output).toContain('run opsbro monitoring forget test.orders');
  expect(agent.runner.forget('test.orders')).toEqual(['test.orders']);
  await see(1, 2);
  expect(report().state).toBe('pending');
});

test('a check with too many values says so, and keeps the history of the others', async () => {
  const { agent } = start();
  const sites = Array.from({ length: 501 }, (_, at) => ({ name: `s${at}`, orders: 1 }));
  agent.data = { shop: { sites } };
  await agent.collect(3);
  const unknown = agent.runner.report('orders').items?.filter(({ state }) => state === 'unknown');
  expect(unknown).toMatchObject([{ name: 's500', output: expect.stringContaining('at most 500') }]);
});

test.each([
  ["'orders', -1", 'not negative'],
  ["'', 1", 'name must have'],
  ["'orders', 1, 'up'", 'direction must be one of above, below, growth'],
  ["'orders', 1, factor=0.5", 'factor must be at least 1'],
  ["'orders', 1, minutes=-1", 'minutes must be from 0'],
])('the arguments %s make the check unknown', async (given, message) => {
  const { see, report } = start(
    `summary: A\nwarning_if: "compare_with_history(${given})['unusual']"`,
  );
  await see(1, 1);
  expect(report()).toMatchObject({ state: 'unknown', output: expect.stringContaining(message) });
});
