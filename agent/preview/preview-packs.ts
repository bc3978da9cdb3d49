import type { Host } from '@/agent/collectors/host';
import type { Step } from '@/agent/compliance/planning/step';
import type { Draft } from '@/agent/packs/pack-store';
import type { PackTree } from '@/agent/packs/pack-tree';
import { RULE_MODES_FILE } from '@/common/compliance/rule-modes';
import type { PackPreview, PreviewedDetector } from '@/common/packs/pack-preview';
import type { PackFileChange } from '@/common/packs/pack-revision';
import { type CheckPreviewDeps, previewChecks } from './preview-checks';
import { previewDetectors } from './preview-detectors';
import { previewRules, type RulePreviewDeps } from './preview-rules';
import { mayLockOut, previewSshLockout } from './preview-ssh-lockout';
import { redefinedSecrets } from './redefined-secrets';

export interface PreviewDeps extends CheckPreviewDeps, RulePreviewDeps {
  readonly present: PackTree;
  /** For finding out who could log in afterwards. */
  readonly host?: Host | undefined;
  /** May inspect the host, so it is used only for rules that are already loaded. */
  readonly ownEvaluator?: RulePreviewDeps['evaluator'];
}

const ITEMS_MAX = 500;

/** Previews a draft's effects on current data without applying it. */
export async function previewPacks(
  changes: readonly PackFileChange[],
  { tree, faults }: Draft,
  deps: PreviewDeps,
): Promise<PackPreview> {
  const touched = new Set(changes.map(({ path }) => path.split('/')[0]));
  const doubt = redefinedSecretDoubt(deps, { tree, faults }, touched);
  if (doubt !== undefined) return { faults: [], checks: [], rules: [], unknown: [doubt] };
  if (faults.length > 0) {
    return { faults: faults.slice(0, ITEMS_MAX), checks: [], rules: [], unknown: [] };
  }
  const ofThose = ({ packs }: PackTree) => packs.filter(({ name }) => touched.has(name));
  const [before, after] = [ofThose(deps.present), ofThose(tree)];
  const { checks, unknown } = await previewChecks(before, after, deps);
  const isOnlyModes = changes.every(
    ({ path }) => path === `${path.split('/')[0]}/${RULE_MODES_FILE}`,
  );
  const evaluator = (isOnlyModes && deps.ownEvaluator) || deps.evaluator;
  const steps: Step[] = [];
  const rules = await previewRules(deps.present.packs, tree.packs, touched, {
    ...deps,
    evaluator,
    onDrafted: (found) => steps.push(...found),
  });
  const { host, present, passes, isRestricted } = deps;
  const { scratchDirectory } = passes.deps.machine;
  const sshLockout =
    host &&
    !isRestricted &&
    (await previewSshLockout(steps, { host, packs: present.packs, scratchDirectory }));
  const detectors = await previewDetectors(before, after, deps);
  const movesGroups =
    changes.some(({ path }) => /^[^/]+\/roles\//.test(path)) ||
    detectors.some((each) => mayChangeGroups(each, deps.groups));
  const doubts = movesGroups
    ? ['effects on checks, rules and templates that use the changed groups or services']
    : [];
  if (isRestricted && mayLockOut(steps))
    doubts.push('whether administrators can still log in, which depends on private files');
  return {
    faults: [],
    ...(detectors.length > 0 && { detectors: detectors.slice(0, ITEMS_MAX) }),
    checks: checks.slice(0, ITEMS_MAX),
    rules: rules.slice(0, ITEMS_MAX),
    ...(sshLockout && { sshLockout }),
    unknown: [...doubts, ...unknown].slice(0, ITEMS_MAX),
  };
}

function redefinedSecretDoubt(
  { present, isRestricted = false }: PreviewDeps,
  draft: Draft,
  touched: ReadonlySet<string | undefined>,
): string | undefined {
  const [secret] = redefinedSecrets(present, draft, touched, isRestricted);
  if (secret === undefined) return undefined;
  return isRestricted
    ? `all effects: a preview with the scope rules:preview may not redefine the secret ${secret}`
    : `all effects: this change removes "secret: true" from ${secret}, and would show its value`;
}

/** Checks and rules are previewed with the node's present groups. */
function mayChangeGroups(
  { result, groups, formerGroups }: PreviewedDetector,
  present: ReadonlySet<string>,
): boolean {
  if (result === 'unknown' || result === 'absent' || formerGroups.length > 0) return true;
  return groups.some((group) => !present.has(group));
}
