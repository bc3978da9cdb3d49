import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

export const IMPACT_FILES_MAX = 200;

/** Whether a change concerns a node, even if no status would change. */
export const packImpact = z.object({
  /** The changed definitions that apply to it, such as `site/compliance/nginx`. */
  files: z.array(machineText(400)).max(IMPACT_FILES_MAX),
  /** Other changed definitions may apply too. */
  isUncertain: z.boolean(),
});

export type PackImpact = z.infer<typeof packImpact>;

export const NO_IMPACT: PackImpact = { files: [], isUncertain: false };
export const UNKNOWN_IMPACT: PackImpact = { files: [], isUncertain: true };

export function impactKind({ files, isUncertain }: PackImpact): 'affected' | 'unknown' | 'none' {
  if (files.length > 0) return 'affected';
  return isUncertain ? 'unknown' : 'none';
}
