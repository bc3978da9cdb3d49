import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { ComplianceMode } from '@/common/compliance/compliance';
import { findRuleMode, modesOfFile } from '@/common/compliance/rule-modes';
import type { RootScope } from '@/common/expression/scope';
import { hashOfText } from '@/common/node/text-hash';
import { type RuleKind, reportedId } from '../planning/file-order';
import type { CompiledRules } from './compiled-rules';
import { type SecretPack, secretValues } from './rule-secrets';

/** A rule file or generator, and its expression scope. */
export interface LoadedRules {
  readonly kind: RuleKind;
  /** Unique among both kinds: `site.nginx`, `site.generators.nginx`. */
  readonly key: string;
  readonly compiled: CompiledRules;
  readonly pack: SecretPack;
  readonly parameters: RootScope;
  /** A rule's mode on this host, which can change with the host's groups. */
  modeOf(rule: string): ComplianceMode;
  readonly hasRuleModes: boolean;
  /** Changes with the pack's parameters, and the file's modes, condition and order. */
  readonly settingsMark: string;
  /** When it was loaded, if that was soon after another deployment of its pack. */
  readonly correctedMs?: number | undefined;
  /** A user launched this original-format file, so its condition is ignored. */
  isLaunched: boolean;
  /** Collects the paths of all files that its rules inspect. */
  readonly looked: Set<string>;
}

/** Why a rule is not enforced; `undefined` unless it is waived. */
export type WaiverOf = (rules: string, rule: string) => string | undefined;

export function loadedRules(
  kind: RuleKind,
  compiled: CompiledRules,
  pack: SecretPack & Pick<Pack, 'ruleModes'>,
  evaluator: Pick<Evaluator, 'surroundings'>,
): LoadedRules {
  const { mode, condition, after } = compiled.definition;
  const modes = kind === 'compliance' ? modesOfFile(pack.ruleModes, compiled.file.name) : [];
  const hasRuleModes = modes?.length !== 0;
  const document = [mode, condition, after, secretValues(pack), ...(hasRuleModes ? [modes] : [])];
  const settings = { pack: pack.name, document };
  const isInGroup = (group: string): boolean =>
    evaluator.surroundings().host?.cluster.groups().includes(group) ?? false;
  return {
    kind,
    key: reportedId(kind, compiled.id),
    compiled,
    pack,
    parameters: parameterScope(pack),
    modeOf: (rule) => findRuleMode(modes, rule, isInGroup) ?? mode,
    hasRuleModes,
    settingsMark: hashOfText(definitionFingerprints([pack])(settings)).slice(0, 16),
    isLaunched: false,
    looked: new Set(),
  };
}
