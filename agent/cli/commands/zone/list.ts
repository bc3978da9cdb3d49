import { join } from 'node:path';
import { agentFlags } from '@/agent/cli/agent-flags';
import type { ZoneCommandContext } from '@/agent/cli/install-zone-key';
import type { ZoneView } from '@/agent/cluster/cluster-api';
import { readKeyFiles } from '@/agent/cluster/transport/key-file';
import { readZoneFiles } from '@/agent/cluster/zone-files';
import { zoneViews } from '@/agent/cluster/zone-views';
import { loadConfig } from '@/agent/config/load-config';
import { readKnownZones } from '@/agent/uplink/zone-store';
import { AppError } from '@/common/base/errors';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import type { Output } from '../../output';
import { runningAgent } from '../../running-agent';

const RELATIONS: Record<ZoneView['relation'], string> = {
  own: 'local',
  upper: 'ancestor',
  lower: 'descendant',
  other: 'unrelated',
};

export default defineCommand({
  path: 'zone list',
  summary: 'List known zones and their key status.',
  options: { json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const client = await runningAgent(given);
    return negativeResult(out, async () => {
      const zones = (await client?.zones()) ?? zonesOnDisk(given);
      if (options.json) {
        out.json(zones);
        return 0;
      }
      const hasLinks = zones.some(({ isReachable }) => isReachable !== undefined);
      await out.table({
        columns: [
          { title: 'zone' },
          { title: 'relation' },
          { title: 'key' },
          { title: 'alive', align: 'right' },
          ...(hasLinks ? [{ title: 'relays' }] : []),
        ],
        rows: inTree(zones).map(({ zone, depth }) => [
          `${'  '.repeat(depth)}${zone.relation === 'own' ? out.paint('bold', zone.name) : zone.name}`,
          RELATIONS[zone.relation],
          zone.hasKey ? out.paint('green', '● has key') : out.paint('dim', '○ none'),
          client === undefined ? '' : String(zone.members),
          ...(hasLinks ? [linkText(zone, out)] : []),
        ]),
      });
      if (client === undefined) out.line('The agent is not running. Showing zones from its files.');
      return 0;
    });
  },
});

function linkText({ isReachable }: ZoneView, out: Output): string {
  if (isReachable === undefined) return '';
  return isReachable ? out.paint('green', '● reachable') : out.paint('red', '▲ unreachable');
}

interface Leaf {
  readonly zone: ZoneView;
  readonly depth: number;
}

/** Lists each zone under its parent. */
function inTree(zones: readonly ZoneView[]): Leaf[] {
  const byName = new Map(zones.map((zone) => [zone.name, zone]));
  const parts = new Set(zones.flatMap(({ subZones }) => subZones));
  const leaves: Leaf[] = [];
  const add = (zone: ZoneView, depth: number) => {
    if (leaves.some((leaf) => leaf.zone === zone)) return;
    leaves.push({ zone, depth });
    for (const name of zone.subZones) {
      const part = byName.get(name);
      if (part !== undefined) add(part, depth + 1);
    }
  };
  for (const zone of zones) if (!parts.has(zone.name)) add(zone, 0);
  for (const zone of zones) add(zone, 0);
  return leaves;
}

/**
 * The zones that the agent will load at its next start, without members.
 * @throws {AppError} INVALID for an unreadable file
 */
function zonesOnDisk(given: ZoneCommandContext): readonly ZoneView[] {
  const { dataDirectory, zone } = loadConfig({ ...given, flags: agentFlags(given) });
  const known = readKnownZones(dataDirectory);
  const { places, faults } =
    known === undefined
      ? readZoneFiles(join(dataDirectory, 'zones'))
      : { places: known.zones, faults: [] };
  if (faults.length > 0) throw new AppError('INVALID', faults.join(' '));
  const keys = { zones: () => [...readKeyFiles(dataDirectory).keys()] };
  return zoneViews({ own: zone || known?.zone || DEFAULT_ZONE, places, members: [], keys });
}
