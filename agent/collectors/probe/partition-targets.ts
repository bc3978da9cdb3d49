import { TARGETS_MAX, TargetError } from './probe-target';

interface Partition<Target> {
  readonly targets: Target[];
  /** Entries for the collector's `down` list. */
  readonly invalid: string[];
}

/** Parses each line separately, so that an invalid target does not stop the other probes. */
export function partitionTargets<Target extends { readonly name: string }>(
  lines: readonly string[],
  read: (line: string) => readonly Target[],
): Partition<Target> {
  const targets = new Map<string, Target>();
  const invalid: string[] = [];
  for (const [index, line] of lines.slice(0, TARGETS_MAX).entries()) {
    const reject = (problem: string) =>
      invalid.push(`target ${index + 1} (invalid: ${problem.slice(0, 300)})`);
    try {
      for (const target of read(line)) {
        if (targets.has(target.name)) reject(`duplicate name ${target.name}; set name=`);
        else targets.set(target.name, target);
      }
    } catch (error) {
      if (!(error instanceof TargetError)) throw error;
      reject(error.problem);
    }
  }
  if (lines.length > TARGETS_MAX)
    invalid.push(
      `${lines.length - TARGETS_MAX} more (not probed: the limit is ${TARGETS_MAX} targets)`,
    );
  return { targets: [...targets.values()], invalid };
}
