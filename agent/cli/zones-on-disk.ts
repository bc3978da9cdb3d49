import { join } from 'node:path';
import { DEFAULT_ZONE } from '@/common/domain/member';
import { AppError } from '@/common/errors';
import { zoneViews } from '../cluster/zone-views';
import { loadConfig } from '../config/load-config';
import type { ZoneView } from '../local-api/cluster-api';
import { readKeyFiles } from '../transport/key-file';
import { readKnownZones } from '../zones/zone-book';
import { readZoneFiles } from '../zones/zone-files';
import { agentFlags } from './agent-flags';
import type { ZoneGiven } from './place-zone-key';

/**
 * The zones as the next agent will find them, without members.
 * @throws {AppError} INVALID for a file that cannot be read
 */
export function zonesOnDisk(given: ZoneGiven): readonly ZoneView[] {
  const { dataDirectory, zone } = loadConfig({ ...given, flags: agentFlags(given) });
  const told = readKnownZones(dataDirectory);
  const { places, faults } =
    told === undefined
      ? readZoneFiles(join(dataDirectory, 'zones'))
      : { places: told.zones, faults: [] };
  if (faults.length > 0) throw new AppError('INVALID', faults.join(' '));
  const keys = { zones: () => [...readKeyFiles(dataDirectory).keys()] };
  return zoneViews({ own: zone || told?.zone || DEFAULT_ZONE, places, members: [], keys });
}
