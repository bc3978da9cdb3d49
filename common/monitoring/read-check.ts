import { type DefinitionProblem, definitionProblem } from '@/common/base/definition-schema';
import type { CheckDefinition, CheckType, ExpressionCheck, ItemRules } from './check-definition';
import {
  type NativeCheck,
  nativeCheck,
  type OriginalCheck,
  originalCheck,
  PLUGIN_TIMEOUT_MS,
} from './check-schema';
import { splitArguments } from './plugin-arguments';
import { meaningKeys, readTraits } from './read-traits';
import { isWatch, watch } from './watch';
import { watchCheck } from './watch-check';

export type ReadCheck = CheckDefinition | { readonly problem: DefinitionProblem };

/** A check file's content, as returned by the pack loader. */
export interface CheckDocument {
  /** Below `root`, when there is one. */
  readonly document: unknown;
  /** `check` or `service` in the original's form. */
  readonly root: string | undefined;
  readonly pack?: string;
  /** Default name. */
  readonly name: string;
  /** The content of the lowest file that it overrides. */
  readonly overridden?: unknown;
}

/** Parses a check file in the current or original format. */
export function readCheck({ document, root, name, pack, overridden }: CheckDocument): ReadCheck {
  if (root === undefined && isWatch(document)) {
    const read = watch.safeParse(document);
    return read.success
      ? fromOwn(nativeCheck.parse(watchCheck(`${pack}.${name}`, read.data)))
      : { problem: definitionProblem(read.error, 'a watch', document) };
  }
  if (root === undefined) {
    const read = nativeCheck.safeParse(document);
    return read.success
      ? fromOwn(read.data, overridden)
      : { problem: definitionProblem(read.error, 'a check', document) };
  }
  const read = originalCheck.safeParse(withinService(document));
  return read.success
    ? fromOriginal(read.data, name, overridden)
    : { problem: definitionProblem(read.error, 'a check', withinService(document)) };
}

/** An original-format service embeds its check. */
function withinService(document: unknown): unknown {
  if (typeof document !== 'object' || document === null || !('check' in document)) return document;
  const { check, ...rest } = document;
  return typeof check === 'object' ? { ...rest, ...check } : document;
}

function fromOwn(read: NativeCheck, overridden?: unknown): ReadCheck {
  const problem = contradiction(read);
  if (problem !== undefined) return { problem };
  const inherited = meaningKeys.safeParse(overridden).data ?? {};
  // The inherited template may read `{{item.…}}`.
  const canInherit = read.for_each !== undefined || !('for_each' in Object(overridden));
  return {
    summary: read.summary,
    group: groupOf(read.if_group),
    condition: read.if ?? null,
    items: itemRulesOf(read),
    intervalMs: read.interval,
    retryMs: read.retry_interval ?? null,
    variables: read.variables,
    source: sourceOf(read),
    attempts: read.attempts,
    forMs: read.for ?? 0,
    delay: read.delay ?? null,
    traits: readTraits(read, inherited),
    reasonCode: read.reason_code ?? ((canInherit && inherited.reason_code) || null),
  };
}

function contradiction(read: NativeCheck): DefinitionProblem | undefined {
  const isEvaluated = read.critical_if !== undefined || read.warning_if !== undefined;
  const sources = [isEvaluated, read.run !== undefined, read.passive].filter(Boolean).length;
  if (sources !== 1) {
    const found = sources === 0 ? 'none of them' : 'more than one';
    return {
      path: [],
      message: `expected either critical_if and warning_if, or run, or passive: true; found ${found}`,
    };
  }
  if (read.expect_every !== undefined && !read.passive) {
    return { path: ['expect_every'], message: 'expect_every requires passive: true' };
  }
  if (read.unknown_output !== undefined && read.unknown_if === undefined)
    return { path: ['unknown_output'], message: 'unknown_output requires unknown_if' };
  const extra = (['recover_if', 'unknown_if', 'reason_code'] as const).find(
    (key) => read[key] !== undefined,
  );
  if (extra !== undefined && !isEvaluated) {
    return {
      path: [extra],
      message: `${extra} requires critical_if or warning_if`,
    };
  }
  return wrongPatience(read) ?? wrongRetry(read) ?? wrongItems(read);
}

const ITEM_KEYS = [
  'skip_if',
  'when_missing',
  'remember_if',
  'forget_if',
  'missing_warning_if',
  'missing_output',
] as const;

function wrongItems(read: NativeCheck): DefinitionProblem | undefined {
  if (read.for_each === undefined) {
    if (read.traits?.item_kind !== undefined)
      return { path: ['traits', 'item_kind'], message: 'item_kind requires for_each' };
    const key = ITEM_KEYS.find((one) => read[one] !== undefined);
    return key && { path: [key], message: `${key} requires for_each` };
  }
  if (!read.passive) return undefined;
  return { path: ['for_each'], message: 'for_each is not allowed with passive: true' };
}

function itemRulesOf(read: NativeCheck): ItemRules | null {
  if (read.for_each === undefined) return null;
  return {
    forEach: read.for_each,
    skipIf: read.skip_if ?? null,
    whenMissing: read.when_missing ?? 'forget',
    rememberIf: read.remember_if ?? null,
    forgetIf: read.forget_if ?? null,
    missingWarningIf: read.missing_warning_if ?? null,
    missingOutput: read.missing_output ?? null,
  };
}

function wrongPatience(read: NativeCheck): DefinitionProblem | undefined {
  if (read.attempts > 1 && read.for !== undefined) {
    return { path: ['for'], message: 'expected attempts or for, not both' };
  }
  if (read.delay !== undefined && (read.attempts > 1 || read.for !== undefined)) {
    return { path: ['delay'], message: 'expected delay, or attempts or for, not both' };
  }
  return undefined;
}

function wrongRetry(read: NativeCheck): DefinitionProblem | undefined {
  const { retry_interval: retryMs, interval, attempts, passive } = read;
  if (retryMs === undefined) return undefined;
  const path = ['retry_interval'];
  if (passive)
    return {
      path,
      message: 'not allowed with passive: true, because results are submitted externally',
    };
  if (attempts === 1 && read.for === undefined && read.delay === undefined) {
    return { path, message: 'retry_interval requires attempts, for or delay' };
  }
  if (retryMs > interval) return { path, message: 'expected a duration no longer than interval' };
  return undefined;
}

function sourceOf(read: NativeCheck): CheckType {
  if (read.run !== undefined) {
    return { kind: 'plugin', words: read.run, timeoutMs: read.timeout, macros: {} };
  }
  if (read.passive) {
    const expectEveryMs = read.expect_every ?? null;
    return { kind: 'passive', expectEveryMs, graceMs: read.grace ?? (expectEveryMs ?? 0) / 10 };
  }
  const source = evaluated(read, {
    recoverIf: read.recover_if ?? null,
    unknownIfMissing: read.unknown_if_missing,
    areExpressions: false,
  });
  return {
    ...source,
    unknownIf: read.unknown_if,
    outputs: { ...source.outputs, unknown: read.unknown_output },
  };
}

function fromOriginal(read: OriginalCheck, name: string, overridden: unknown): ReadCheck {
  const words = read.script === undefined ? [] : splitArguments(read.script);
  if (typeof words === 'string') {
    return { problem: { path: ['script'], message: `script: ${words}` } };
  }
  if (
    read.script === undefined &&
    read.critical_if === undefined &&
    read.warning_if === undefined
  ) {
    return { problem: { path: [], message: 'expected critical_if, warning_if or script' } };
  }
  const evaluation = { recoverIf: null, unknownIfMissing: true, areExpressions: true };
  return {
    summary: read.display_name ?? name,
    group: groupOf(read.if_group),
    condition: null,
    items: null,
    intervalMs: read.interval,
    retryMs: null,
    variables: read.variables,
    source:
      read.script === undefined
        ? evaluated(read, evaluation)
        : { kind: 'plugin', words, timeoutMs: PLUGIN_TIMEOUT_MS, macros: macrosOf(read) },
    attempts: 1,
    forMs: 0,
    delay: null,
    traits: readTraits({}, meaningKeys.safeParse(overridden).data ?? {}),
    reasonCode: null,
  };
}

function evaluated(
  read: NativeCheck | OriginalCheck,
  {
    areExpressions,
    ...rest
  }: Pick<ExpressionCheck, 'recoverIf' | 'unknownIfMissing'> & { areExpressions: boolean },
): ExpressionCheck {
  return {
    kind: 'evaluated',
    criticalIf: read.critical_if ?? null,
    warningIf: read.warning_if ?? null,
    ...rest,
    outputs: {
      ok: read.ok_output ?? null,
      warning: read.warning_output ?? null,
      critical: read.critical_output ?? null,
      areExpressions,
    },
  };
}

function groupOf(group: string | undefined): string | null {
  return group === undefined || group === '*' ? null : group;
}

function macrosOf(read: OriginalCheck): Record<string, string> {
  const scalars = Object.entries(read).filter(([, value]) =>
    ['string', 'number', 'boolean'].includes(typeof value),
  );
  return Object.fromEntries(scalars.map(([key, value]) => [key, String(value)]));
}
