import { z } from 'zod';
import { packService } from './pack-service';

/** Pack levels in ascending precedence. */
export const PACK_LEVELS = ['core', 'global', 'zone', 'local'] as const;

/** `core` is shipped with OpsBro, `local` belongs to this machine. */
export type PackLevel = (typeof PACK_LEVELS)[number];

/** Kinds of YAML definition in a pack, by directory name. */
export const PACK_FILE_KINDS = [
  'detectors',
  'checks',
  'roles',
  'dashboards',
  'compliance',
  'generators',
  'devices',
] as const;

export type PackFileKind = (typeof PACK_FILE_KINDS)[number];

export const PACK_NAME_FORM = /^[a-z][a-z0-9-]{0,63}$/;

/** `pack.yaml`. */
export const packManifest = z.strictObject({
  /** The directory's name. */
  name: z.string().regex(PACK_NAME_FORM, 'expected lower-case letters, digits and -'),
  version: z.string().regex(/^\d+\.\d+\.\d+$/, 'expected a version such as 1.0.0'),
  summary: z.string().min(1).max(512),
  topics: z.array(z.string()).default([]),
  keywords: z.array(z.string()).default([]),
  service: packService.exactOptional(),
  /** The path of a collector's list of further services: `docker.services`. */
  discovered_services: z
    .string()
    .regex(/^[a-z]\w*(?:\.\w+)+$/, 'expected a collector and its list, such as docker.services')
    .exactOptional(),
});

export type PackManifest = z.output<typeof packManifest>;

/** Whether `stronger` overrides `weaker`. */
export function outranks(stronger: PackLevel, weaker: PackLevel): boolean {
  return PACK_LEVELS.indexOf(stronger) > PACK_LEVELS.indexOf(weaker);
}
