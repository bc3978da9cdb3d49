import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { RootScope } from '@/common/expression/scope';
import { hashOfText } from '@/common/node/text-hash';
import type { CompiledRules } from './compiled-rules';
import { type RuleKind, reportedId } from './pass/file-order';
import { type SecretPack, secretValues } from './rule-secrets';

/** A rule file or generator, and its expression scope. */
export interface LoadedRules {
  readonly kind: RuleKind;
  /** Unique among both kinds: `site.nginx`, `site.generators.nginx`. */
  readonly key: string;
  readonly compiled: CompiledRules;
  readonly pack: SecretPack;
  readonly parameters: RootScope;
  /** Changes with the pack's parameters, and the file's mode, condition and order. */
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
  pack: SecretPack,
): LoadedRules {
  const { mode, condition, after } = compiled.definition;
  const settings = { pack: pack.name, document: [mode, condition, after, secretValues(pack)] };
  return {
    kind,
    key: reportedId(kind, compiled.id),
    compiled,
    pack,
    parameters: parameterScope(pack),
    settingsMark: hashOfText(definitionFingerprints([pack])(settings)).slice(0, 16),
    isLaunched: false,
    looked: new Set(),
  };
}
