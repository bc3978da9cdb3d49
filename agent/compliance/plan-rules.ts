import type { PlannedChange, PlannedRule } from '@/common/compliance/compliance';
import { isWindows } from '@/common/node/is-windows';
import { allowCommand, isAllowlistRefusal } from './allowlist';
import { authorOf, outcome, type RuleOutcome, withFollowUps } from './apply-rule';
import { type Change, changeText } from './change';
import { shellCommand } from './change-command';
import { changeDiff } from './change-diff';
import type { CompiledRule } from './compiled-rules';
import { isPrivate } from './is-private';
import { type LoadedRules, ruleContext, whyNotApplicable } from './loaded-rules';
import { postCommand } from './post-command';
import { withResolvedRule } from './run-rule';
import type { RunRulesDeps } from './run-rules';

export type PlanRulesDeps = Pick<
  RunRulesDeps,
  'evaluator' | 'machine' | 'enforcer' | 'auditOnly' | 'waiverOf'
> &
  Partial<Pick<RunRulesDeps, 'followUps'>>;

type Planned = RuleOutcome & Pick<PlannedRule, 'planned' | 'fix'>;

/** The planned changes of each rule in a file, regardless of its mode. */
export async function planRules(
  loaded: LoadedRules,
  deps: PlanRulesDeps,
): Promise<readonly PlannedRule[]> {
  const { id, rules } = loaded.compiled;
  const inapplicable = await whyNotApplicable(loaded, deps.evaluator);
  const planned: PlannedRule[] = [];
  for (const rule of rules) {
    const found: RuleOutcome & Partial<Planned> =
      inapplicable ?? (await planRule(loaded, rule, deps));
    const { state, reason, differences } = found;
    const { definition, type } = rule;
    const of = { rules: id, name: definition.name, title: definition.title, type: type.name };
    planned.push({
      ...of,
      state,
      reason,
      differences,
      planned: found.planned ?? [],
      ...(found.fix && { fix: found.fix }),
    });
  }
  return planned;
}

function planRule(
  loaded: LoadedRules,
  rule: CompiledRule,
  deps: PlanRulesDeps,
): Promise<RuleOutcome | Planned> {
  const { machine, enforcer } = deps;
  const { surroundings, author, mode, waiver } = ruleContext(loaded, rule, deps);
  return withResolvedRule<Planned>(rule, surroundings, async (wantedRule) => {
    const { type, wanted, postCommands } = wantedRule;
    const by = authorOf(wantedRule, author);
    const found = await type.inspect(wanted, machine);
    const { differences, changes, remark } = withFollowUps(found, wantedRule, { ...deps, author });
    if (differences.length === 0) return { ...outcome('compliant'), planned: [] };
    const refusal = (change: Change, ruleType: string | undefined): string => {
      if (mode === 'audit') return waiver ?? 'these rules are audit-only (mode: audit)';
      return enforcer.refusal(change, by, ruleType) ?? '';
    };
    const own: PlannedChange[] = [];
    for (const change of changes) {
      own.push({
        text: changeText(change),
        diff: changeDiff(change),
        refusal: refusal(change, type.name),
        isPrivate: await isPrivate(change, machine.files),
      });
    }
    const commands = changes.length === 0 ? [] : postCommands.map(postCommand);
    const after = commands.map((change) => {
      const why = refusal(change, undefined);
      return { text: changeText(change), diff: '', refusal: why, isPrivate: false };
    });
    const blocked =
      [
        deps.waiverOf?.(loaded.compiled.id, rule.definition.name),
        ...changes.map((change) => enforcer.refusal(change, by, type.name)),
        ...commands.map((change) => enforcer.refusal(change, by, undefined)),
      ].find(Boolean) ?? '';
    const fix = {
      command: isWindows ? '' : shellCommand([...changes, ...commands]),
      refusal: blocked,
      allowCommand: isAllowlistRefusal(blocked)
        ? allowCommand(type.name, changes, postCommands)
        : '',
    };
    return {
      ...outcome('drifted', remark),
      differences,
      planned: [...own, ...after],
      ...(changes.length > 0 && { fix }),
    };
  });
}
