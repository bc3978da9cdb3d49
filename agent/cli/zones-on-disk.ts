import { join } from 'node:path';
import type { ZoneView } from '@/agent/cluster/cluster-api';
import { readKeyFiles } from '@/agent/cluster/transport/key-file';
import { readZoneFiles } from '@/agent/cluster/zone-files';
import { zoneViews } from '@/agent/cluster/zone-views';
import { loadConfig } from '@/agent/config/load-config';
import { readKnownZones } from '@/agent/uplink/zone-store';
import { AppError } from '@/common/base/errors';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { agentFlags } from './agent-flags';
import type { ZoneCommandContext } from './install-zone-key';

/**
 * The zones that the agent will load at its next start, without members.
 * @throws {AppError} INVALID for an unreadable file
 */
export function zonesOnDisk(given: ZoneCommandContext): readonly ZoneView[] {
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
