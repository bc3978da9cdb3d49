import { afterEach, expect, test } from 'vitest';
import type { IncidentRow } from '@/common/alerting/incident';
import { AppError } from '@/common/base/errors';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import { AwayZone, Reader, type ZoneAgent } from './fallback-zone';

const MINUTE_MS = 60_000;

let zone: AwayZone;
afterEach(() => zone.end());

/** Stops the server of four agents until one of them becomes the notifier. */
async function loseServer(): Promise<void> {
  zone = new AwayZone(4, 3);
  await zone.pass(10);
  zone.isServerUp = false;
  await zone.pass(90);
}

const silence = (durationMs: number): NodeAlertRequest => {
  return { ask: 'silence', kind: 'maintenance', reason: 'a new kernel', durationMs };
};

async function incidentsOf(agent: ZoneAgent): Promise<readonly IncidentRow[]> {
  return (await agent.alerts.ask({ ask: 'incidents' })) as readonly IncidentRow[];
}

test('a locally silenced node that goes down triggers no notification until the silence ends', async () => {
  await loseServer();
  const node = zone.agent(4);
  await node.alerts.ask(silence(20 * MINUTE_MS));
  node.kill();
  const reader = new Reader();
  const wrongAfter = async (seconds: number) => {
    await zone.pass(seconds);
    reader.read(zone.sent.splice(0));
    return [...reader.wrong.keys()].map((subject) => subject.trim()).sort();
  };
  expect(await wrongAfter(300)).toEqual([]);
  const [notifier] = zone.notifiers;
  notifier?.kill();
  expect(await wrongAfter(300)).toEqual([notifier?.name]);
  expect(await wrongAfter(1_200)).toEqual([notifier?.name, 'web-4']);
});

test('a local silence is listed, survives a restart and can be ended', async () => {
  await loseServer();
  const node = zone.agent(4);
  const { id } = (await node.alerts.ask(silence(60 * MINUTE_MS))) as { id: string };
  node.kill();
  await zone.pass(30);
  node.revive();
  await zone.pass(30);
  expect(await node.alerts.ask({ ask: 'maintenance' })).toMatchObject({ reason: 'a new kernel' });
  expect(await node.alerts.ask({ ask: 'silences' })).toMatchObject([{ id, state: 'active' }]);
  node.fail('linux.disks');
  await zone.pass(300);
  expect(zone.take()).toEqual([]);
  expect(await incidentsOf(node)).toMatchObject([
    { title: 'linux.disks is critical on web-4', standing: 'held' },
  ]);
  expect(await node.alerts.ask({ ask: 'unsilence' })).toEqual({ ended: 1 });
  await zone.pass(120);
  expect(zone.take()).toEqual([
    expect.stringContaining('problem: linux.disks is critical on web-4'),
  ]);
});

test('a returning server receives the silence once, with its remaining duration', async () => {
  await loseServer();
  await zone.agent(4).alerts.ask(silence(60 * MINUTE_MS));
  await zone.pass(600);
  expect(zone.asked).toEqual([]);
  zone.isServerUp = true;
  await zone.pass(30);
  expect(zone.asked).toMatchObject([{ by: 'web-4', request: { reason: 'a new kernel' } }]);
  const [{ request } = { request: undefined }] = zone.asked;
  const durationMs = request?.ask === 'take-silence' ? request.durationMs : 0;
  expect(Math.round(durationMs / MINUTE_MS)).toBe(50);
});

test('peers forward the silence of a node that is down when the server returns', async () => {
  await loseServer();
  const node = zone.agent(4);
  const { id } = (await node.alerts.ask(silence(60 * MINUTE_MS))) as { id: string };
  node.kill();
  await zone.pass(60);
  zone.isServerUp = true;
  await zone.pass(3);
  const said = { ask: 'take-silence', nodeId: node.id, id, reason: 'a new kernel' };
  const byOthers = zone.asked.splice(0);
  expect(byOthers.map(({ request }) => request)).toMatchObject(byOthers.map(() => said));
  expect(byOthers.map(({ by }) => by).sort()).toEqual(['web-1', 'web-2', 'web-3']);
  await zone.pass(120);
  expect(zone.asked).toEqual([]);
  node.revive();
  await zone.pass(30);
  expect(zone.asked).toMatchObject([{ by: 'web-4', request: said }]);
});

test('peers retry forwarding the silence of a node that just failed until the server accepts it', async () => {
  await loseServer();
  const node = zone.agent(4);
  const { id } = (await node.alerts.ask(silence(60 * MINUTE_MS))) as { id: string };
  node.kill();
  await zone.pass(10);
  zone.judge = () => {
    throw new AppError('FORBIDDEN', 'Only web-4 can create its own silences.');
  };
  zone.isServerUp = true;
  await zone.pass(20);
  expect(zone.asked).toEqual([]);
  zone.judge = () => undefined;
  await zone.pass(3);
  expect(zone.asked.map(({ request }) => request)).toMatchObject([{ id }, { id }, { id }]);
});

test('a local acknowledgement is shared with its author and stops reminders', async () => {
  await loseServer();
  const node = zone.agent(4);
  node.fail('linux.disks');
  expect(await incidentsOf(node)).toMatchObject([{ id: '', check: 'linux.disks' }]);
  await zone.pass(120);
  expect(zone.take()).toHaveLength(1);
  const [{ id } = { id: '' }] = await incidentsOf(node);
  const taking = {
    ask: 'acknowledge',
    id,
    comment: 'on it',
    untilMs: null,
    isSticky: false,
  } as const;
  await expect(zone.agent(1).alerts.ask(taking)).rejects.toThrow(
    `Alert ${id} involves other nodes`,
  );
  await node.alerts.ask(taking);
  await zone.pass(5 * 3_600);
  expect(zone.take()).toEqual([]);
  expect(await incidentsOf(node)).toMatchObject([
    { id, standing: 'acknowledged', ack: { by: 'web-4', comment: 'on it' } },
  ]);
  node.heal('linux.disks');
  await zone.pass(120);
  expect(zone.take()).toEqual([expect.stringContaining('recovery: linux.disks')]);
  expect(await node.alerts.ask({ ask: 'history' })).toMatchObject([{ id, severity: 'ok' }]);
});
