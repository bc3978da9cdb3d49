// Silences a node, runs a command, and waits until the node reports again and is healthy.
// Scopes: nodes:read, silences:write.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { createClient } from 'opsbro-client';

const { OPSBRO_URL: url = '', OPSBRO_TOKEN: token = '', OPSBRO_PIN: pin } = process.env;
const client = createClient({ url, token, pin });

const [nodeId, command, ...words] = process.argv.slice(2);
if (!nodeId || !command) throw new Error('Usage: silence-and-wait.mjs NODE COMMAND [ARGUMENT]...');
const timeoutMs = Number(process.env.WAIT_SECONDS ?? 300) * 1_000;

const silence = await client.silences.create.mutate({
  matcher: { nodeIds: [nodeId] },
  duration: '1h',
  reason: 'Deployment',
});
try {
  const [code, signal] = await once(spawn(command, words, { stdio: 'inherit' }), 'exit');
  if (code !== 0) throw new Error(`${command} failed with ${code ?? signal}.`);

  const deadline = AbortSignal.timeout(timeoutMs);
  let node = await client.nodes.find.query({ nodeId });
  const { lastReportMs } = node;
  while (node.lastReportMs === lastReportMs || node.health.state !== 'healthy') {
    if (deadline.aborted)
      throw new Error(`No new healthy report from ${node.name}. Status: ${node.health.state}.`);
    await setTimeout(1_000);
    node = await client.nodes.find.query({ nodeId });
  }
  console.log(`${node.name} is healthy.`);
} finally {
  // Problems that remain are notified now.
  await client.silences.end.mutate({ id: silence.id });
}
