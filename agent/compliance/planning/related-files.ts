import type { ComplianceReport } from '@/common/compliance/compliance';
import type { CompiledRule } from '../definitions/compiled-rules';
import type { LoadedRules } from '../definitions/loaded-rules';
import type { FilePlace } from './file-order';
import { ruleConsumers, type Step } from './step';

/** A loaded file and its last results. */
export interface PassFile extends LoadedRules {
  report: ComplianceReport;
  /** It has not run since its definition or the host's groups changed. */
  isPending: boolean;
  /** Receives its steps at the end of a pass. */
  readonly complete: (steps: readonly Step[]) => void;
}

export function isEnforcing(file: LoadedRules): boolean {
  if (!file.hasRuleModes) return file.compiled.definition.mode !== 'audit';
  return enforcedRules(file).length > 0;
}

export function enforcedRules({ compiled, modeOf }: LoadedRules): CompiledRule[] {
  return compiled.rules.filter(({ definition }) => modeOf(definition.name) !== 'audit');
}

export function hasConverged({ isPending, report }: PassFile): boolean {
  return !isPending && report.rules.every(({ hold }) => hold === undefined);
}

/** Whether each of its rules has complied as it is now defined, even if it is being checked again. */
export function hasApplied(file: PassFile): boolean {
  const hasResults = file.report.rules.length === file.compiled.rules.length;
  return (hasResults || !isEnforcing(file)) && hasConverged({ ...file, isPending: false });
}

export function sharesCommand(file: LoadedRules, other: LoadedRules): boolean {
  const own = file.compiled.rules.flatMap(ruleConsumers);
  const others = enforcedRules(other).flatMap(ruleConsumers);
  return others.some((consumer) => own.includes(consumer));
}

/** Whether a change of the first file must be planned together with the other. */
export function isRelated(
  file: PassFile,
  other: PassFile,
  order: ReadonlyMap<string, FilePlace>,
): boolean {
  if (!isEnforcing(file)) return false;
  if (order.get(file.key)?.after.includes(other.key) || sharesCommand(file, other)) return true;
  if (!isEnforcing(other) || hasConverged(other)) return false;
  const isSamePack = file.compiled.file.pack === other.compiled.file.pack;
  return (
    (isSamePack && file.kind !== other.kind) ||
    mayReserveHome(file, other) ||
    order.get(other.key)?.after.includes(file.key) === true
  );
}

/** Whether a user of the first file may have its home created by the other. */
function mayReserveHome(file: PassFile, other: PassFile): boolean {
  return (
    enforcedRules(file).some(({ type }) => type.name === 'user') &&
    enforcedRules(other).some(({ type }) => type.reserves !== undefined)
  );
}

/** The given files and all that they reach. */
export function withLinked(
  files: readonly PassFile[],
  all: readonly PassFile[],
  isLinked: (file: PassFile, other: PassFile) => boolean,
): PassFile[] {
  const found = new Set(files);
  for (const file of found)
    for (const other of all) if (!found.has(other) && isLinked(file, other)) found.add(other);
  return [...found];
}
