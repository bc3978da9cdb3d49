import { z } from 'zod';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { stateText, valueLines } from '../../format/collector-text';
import { jsonOption } from '../../json-option';
import type { Output } from '../../output';
import { runningAgent } from '../../running-agent';

export default defineCommand({
  path: 'collectors run',
  summary: 'Run a collector now, in the agent if running, and print its data.',
  options: { json: jsonOption },
  arguments: { name: z.string().describe('Collector name.') },
  async run(given) {
    const {
      options,
      arguments: { name },
      out,
    } = given;
    const client = await runningAgent(given);
    const detail = client === undefined ? await runHere(given, name) : await client.run(name);
    if (options.json) out.json(detail);
    else printRun(detail, out);
    return detail.state === 'error' || detail.state === 'missing-configuration' ? 1 : 0;
  },
});

async function runHere(
  given: Parameters<typeof import('../../run-collector').loadLocalCollectors>[0],
  name: string,
): Promise<CollectorDetail> {
  const { loadLocalCollectors } = await import('../../run-collector');
  return (await loadLocalCollectors(given))(name);
}

function printRun(detail: CollectorDetail, out: Output): void {
  const { state, reason, fix, durationMs, data } = detail;
  for (const line of valueLines(detail, out)) out.line(line);
  if (data !== null) out.line();
  const why = reason === '' ? '' : `: ${reason}`;
  out.line(`${stateText(state, out)} in ${formatDuration(durationMs)}${why}`);
  if (fix !== '') out.line(`  → ${fix}`);
}
