import type { ClusterStatus } from '@/agent/cluster/cluster-api';
import { zone as zoneForm } from '@/agent/config/setting-schemas';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { openConfig } from '../../open-config';
import { runningAgent } from '../../running-agent';

export default defineCommand({
  path: 'zone change',
  summary: 'Move this node to another zone, now and in its configuration.',
  options: { json: jsonOption },
  arguments: { name: zoneForm.describe('The zone, such as paris.') },
  async run(given) {
    const { out, options } = given;
    const zone = given.arguments.name;
    const file = openConfig(given);
    const isNew = file.get('zone') !== zone;
    if (isNew) {
      file.set('zone', zone);
      file.write();
    }
    const client = await runningAgent(given);
    const cluster = await client?.changeZone(zone);
    if (options.json) {
      const applied = cluster?.state === 'on';
      out.json({ zone, file: file.path, changed: isNew, applied, reason: cluster?.reason ?? '' });
      return 0;
    }
    out.line(`${file.path}: the zone is ${zone}${isNew ? ' now' : ' already'}.`);
    out.line(statusOf(cluster));
    return 0;
  },
});

function statusOf(cluster: Pick<ClusterStatus, 'state' | 'reason'> | undefined): string {
  if (cluster === undefined)
    return 'The agent is not running. The change applies at its next start.';
  if (cluster.state === 'on') return 'Applied to the running agent.';
  return `The running agent changed zone but cannot gossip: ${cluster.reason}`;
}
