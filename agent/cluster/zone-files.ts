import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { readYaml } from '@/agent/packs/yaml-text';
import { messageOf } from '@/common/base/errors';
import { zoneName } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import { hasErrno } from '@/common/node/atomic-file';
import { decodeTextFile } from '@/common/node/decode-text-file';

const FILES_MAX = 1_024;

const description = z.object({
  name: zoneName,
  'sub-zones': z.array(zoneName).max(FILES_MAX).nullish(),
  sub_zones: z.array(zoneName).max(FILES_MAX).nullish(),
  subzones: z.array(zoneName).max(FILES_MAX).nullish(),
});

/** The original nests the same fields under `zone`. */
const file = z.union([description, z.object({ zone: description }).transform(({ zone }) => zone)]);

/** Zones defined in files, and the errors of unreadable files. */
export interface ZoneFiles {
  readonly places: readonly ZonePlace[];
  /** Each message starts with its location. */
  readonly faults: readonly string[];
}

/**
 * Reads zones without a server from `<zone>.yaml`, with `name` and `sub-zones`. If two list the
 * same subzone, the first by file name is its parent.
 * @param directory may be missing
 */
export function readZoneFiles(directory: string): ZoneFiles {
  const faults: string[] = [];
  const parents = new Map<string, string | null>();
  for (const name of namesIn(directory)) {
    try {
      const zone = readZoneFile(join(directory, name));
      if (!parents.has(zone.name)) parents.set(zone.name, null);
      for (const sub of zone['sub-zones'] ?? zone.sub_zones ?? zone.subzones ?? []) {
        if ((parents.get(sub) ?? null) === null) parents.set(sub, zone.name);
        else faults.push(`${join(directory, name)}: ${sub} is a sub zone of ${parents.get(sub)}.`);
      }
    } catch (error) {
      faults.push(messageOf(error));
    }
  }
  return { places: [...parents].map(([name, parent]) => ({ name, parent })), faults };
}

function readZoneFile(path: string): z.infer<typeof description> {
  if (!/\.ya?ml$/.test(path)) throw new Error(`${path}: not loaded; rename it to end in .yaml.`);
  const { value } = readYaml(path, decodeTextFile(path));
  const parsed = file.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new Error(`${path}: expected a zone name and its sub-zones.`);
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory)
      .filter((name) => /\.(?:ya?ml|json|toml)$/i.test(name))
      .sort()
      .slice(0, FILES_MAX);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) return [];
    throw error;
  }
}
