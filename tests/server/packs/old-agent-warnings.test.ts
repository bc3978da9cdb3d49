import { expect, test } from 'vitest';
import { CAPABILITIES } from '@/common/protocol/capabilities';
import { findOldAgentWarnings } from '@/server/packs/status/old-agent-queries';
import { startTestServer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

test('each agent is warned about the keys that its own version lacks', async () => {
  await using server = await startTestServer();
  const announced = { v3: [], v4: ['ordered-rules'], v5: Object.keys(CAPABILITIES) };
  const nodes = Object.keys(announced).map((id) => ({ id, ageMs: 0 }));
  await addNodes(server, nodes, Date.now());
  for (const [id, capabilities] of Object.entries(announced))
    await server.database.prisma.node.update({ where: { id }, data: { capabilities, name: id } });
  const rules = [
    { 'system-user': { name: 'shop', groups: ['www'], system: true } },
    { command: { run: 'true', probe: 'true' } },
  ];
  const changes = [
    {
      path: 'site/generators/a.yaml',
      text: '{ path: /a, after: b, independent: true, restarts: [] }',
    },
    { path: 'site/generators/b.yaml', text: '{ path: /b }' },
    { path: 'site/compliance/c.yaml', text: JSON.stringify({ summary: 'C', rules }) },
  ];
  expect(
    await findOldAgentWarnings(server.database, { scope: 'global', base: 0, changes }),
  ).toEqual([
    expect.stringContaining(
      'a.yaml: the agent on v3 does not support: after, independent, restarts.',
    ),
    expect.stringContaining('v3 does not support: system-user.groups, system-user.system, command'),
    expect.stringContaining('a.yaml: the agent on v4 does not support: independent, restarts.'),
    expect.stringContaining('v4 does not support: system-user.system, command.probe.'),
  ]);
});
