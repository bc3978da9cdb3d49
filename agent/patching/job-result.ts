import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { clipped } from '@/common/base/text';
import { PATCH_LIMITS, type UpdateResult, updateResult } from '@/common/fleet/patch';
import type { JobState } from './job-launcher';

/** The output of `opsbro agent upgrade --json`. */
const upgradeResult = z
  .object({ outcome: z.string(), from: z.string(), to: z.string(), message: z.string() })
  .transform(({ outcome, from, to, message }): UpdateResult => {
    const result = failure(message);
    if (outcome === 'current') return { ...result, outcome };
    if (outcome !== 'upgraded') return result;
    return { ...result, outcome: 'updated', packages: [{ name: 'OpsBro agent', from, to }] };
  });

export function failure(message: string): UpdateResult {
  const text = clipped(message, PATCH_LIMITS.messageLength);
  return { outcome: 'failed', message: text, packages: [], rebootReasons: [] };
}

/** The result that a finished job printed. Without one, the job has failed. */
export function printedResult({ stdout, log }: JobState): UpdateResult {
  const { data } = z.union([updateResult, upgradeResult]).safeParse(parseJson(stdout));
  return data ?? failure(`The update ended without a result. ${log.trim().split('\n').at(-1)}`);
}
