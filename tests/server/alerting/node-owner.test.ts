import { expect, test } from 'vitest';
import { HandoverWorld } from '../../simulation/alerting/handover-world';

test('a notification has the owner and note of its node', async () => {
  await using world = await HandoverWorld.start();
  await world.pass(60);
  await world.database.query(`UPDATE "Node" SET owner = 'Shop team', note = 'Drain it first'`);
  world.node.process.crash();
  await world.pass(90);
  expect(world.received[0]?.message.incidents[0]?.changes).toMatchObject([
    { nodeName: 'web-1', nodeOwner: 'Shop team', nodeNote: 'Drain it first' },
  ]);
});
