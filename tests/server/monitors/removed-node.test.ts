import { expect, test } from 'vitest';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
import { deleteNode } from '@/server/fleet/nodes/admission-store';
import { MonitorJob } from '@/server/monitors/monitor-job';
import { Prober } from '@/server/monitors/prober';
import { HELD } from '@/server/platform/jobs/claims';
import { quietLog } from '../../support/test-database';
import { AlertRig } from '../alerting/alert-rig';

test('a monitor whose only node is removed notifies once, without a route', async () => {
  await using rig = await AlertRig.start();
  await rig.reset();
  await rig.addChannel('ops');
  await rig.addNodes('web-1');
  const definition = monitorDefinition.parse({
    type: 'tcp',
    title: 'Shop',
    target: 'shop.example:80',
    nodes: ['web-1'],
  }) as ProbedMonitor;
  const prober = new Prober({
    ...rig,
    ask: async () => [{ state: 'ok', output: 'connected', latencyMs: null }],
  });
  let probing: Promise<unknown> | undefined;
  const job = new MonitorJob({
    ...rig,
    deployed: { list: async () => [{ name: 'shop', sha256: '', definition, error: '' }] },
    claim: HELD,
    log: quietLog,
    probe: () => {
      probing = prober.run(definition);
      return probing;
    },
  } as never);
  async function pass(rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      await job.wake();
      await probing;
      await job.wake();
      await rig.look();
      await rig.send();
      rig.clock.freeze(30_000);
    }
  }

  await pass(1);
  await deleteNode(rig.database, 'web-1', 0);
  await pass(20);
  await job.stop();
  expect(rig.receiver.titles).toEqual([
    expect.stringMatching(/^problem: Shop has no result: probing node not found/),
  ]);
}, 120_000);

test.each([
  ['a'.repeat(26), 'a removed node'],
  ['wbe-1', 'wbe-1'],
])('the missing node %s is named as %s', async (node, name) => {
  await using rig = await AlertRig.start();
  const definition = monitorDefinition.parse({
    type: 'tcp',
    target: 'shop.example:80',
    nodes: [node],
  });
  const { output } = await new Prober({ ...rig, ask: async () => [] }).run(
    definition as ProbedMonitor,
  );
  expect(output).toContain(`(from ${name})`);
});
