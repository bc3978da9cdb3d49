import { isDeepStrictEqual } from 'node:util';
import type { Document } from 'yaml';
import { typedDocument } from '@/common/base/yaml-as-typed';
import {
  type CheckOverride,
  OVERRIDE_PARAMETERS,
  overrideLabel,
} from '@/common/monitoring/check-override';
import type { PushedLevel } from '@/common/packs/pack-revision';
import { overridesIn, withOverride } from '../forms/threshold-files';

/** The new text, which is null for a file to delete, or what a later change has also changed. */
export type Undone = { readonly text: string | null } | { readonly conflict: string };

interface Versions<Value> {
  readonly before: Value;
  readonly after: Value;
  readonly current: Value;
}

type Mapping = Readonly<Record<string, unknown>>;

/** A value to take from the version before the change, where it may be absent. */
interface Step {
  readonly keys: readonly string[];
  readonly isConflict: boolean;
}

const LEVELS = Object.keys(OVERRIDE_PARAMETERS) as PushedLevel[];

/**
 * Reverts the values that one change set in a YAML file, and keeps the comments.
 * @param pack of a parameters file, whose check overrides are compared one threshold at a time
 * @returns undefined if the file cannot be edited by value
 */
export function undoValues(texts: Versions<string>, pack?: string): Undone | undefined {
  const documents = mapped(texts, (text) => typedDocument(text));
  const isPlain = Object.values(documents).every(({ errors }) => errors.length === 0);
  // An alias would carry an edit to other values.
  if (!isPlain || Object.values(texts).some((text) => /(?:^|\s)\*[\w-]+\s*$/m.test(text)))
    return undefined;
  const values = mapped(documents, (document): unknown => document.toJS() ?? {});
  if (!Object.values(values).every(isMapping)) return undefined;
  const lists: readonly string[] = pack === undefined ? [] : Object.values(OVERRIDE_PARAMETERS);
  const steps = stepsOf(values).filter(({ keys: [name = ''] }) => !lists.includes(name));
  const conflict = steps.find(({ isConflict }) => isConflict);
  if (conflict !== undefined) return { conflict: `the value ${conflict.keys.join(' › ')}` };
  for (const { keys } of steps) restore(documents, keys);
  const text = steps.length === 0 ? texts.current : documents.current.toString({ lineWidth: 0 });
  if (pack === undefined) return steps.length === 0 ? undefined : { text };
  const undone = undoOverrides(texts, text, pack);
  const isEmpty = 'text' in undone && /^(?:\{\}\s*)?$/.test(undone.text);
  return isEmpty ? { text: null } : undone;
}

function mapped<From, To>(
  { before, after, current }: Versions<From>,
  convert: (version: From) => To,
): Versions<To> {
  return { before: convert(before), after: convert(after), current: convert(current) };
}

function isMapping(value: unknown): value is Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function stepsOf(values: Versions<unknown>, keys: readonly string[] = []): Step[] {
  const { before, after, current } = values;
  if (isDeepStrictEqual(before, after) || isDeepStrictEqual(before, current)) return [];
  if (keys.length > 0 && isDeepStrictEqual(after, current)) return [{ keys, isConflict: false }];
  if (!Object.values(values).every((value) => value === undefined || isMapping(value)))
    return [{ keys, isConflict: true }];
  return Object.keys({ ...Object(before), ...Object(after) }).flatMap((key) =>
    stepsOf(
      mapped(values, (value) =>
        Object.hasOwn(Object(value), key) ? Object(value)[key] : undefined,
      ),
      [...keys, key],
    ),
  );
}

/** Copies the node, so that a number keeps its spelling. */
function restore({ before, current }: Versions<Document>, keys: readonly string[]): void {
  if (before.hasIn(keys)) current.setIn(keys, before.getIn(keys, true));
  else current.deleteIn(keys);
}

function undoOverrides(
  texts: Versions<string>,
  start: string,
  pack: string,
): { readonly text: string } | { readonly conflict: string } {
  let text = start;
  for (const level of LEVELS) {
    const entries = mapped(texts, (one) => overridesByScope(overridesIn(one, level), pack));
    for (const [key, entry] of new Map([...entries.before, ...entries.after])) {
      const settings = mapped(entries, (all) => settingsOf(all.get(key)));
      const steps = stepsOf(settings);
      const conflict = steps.find(({ isConflict }) => isConflict);
      if (conflict !== undefined)
        return {
          conflict: `the value ${conflict.keys[0]} for ${overrideLabel(entry) || 'all nodes'}`,
        };
      if (steps.length === 0) continue;
      const restored = steps.map(({ keys: [name = ''] }) => [name, settings.before[name]]);
      const { enabled = null, ...numbers } = {
        ...settings.current,
        ...Object.fromEntries(restored),
      };
      const values = Object.entries<number | undefined>(numbers).filter(
        (pair): pair is [string, number] => pair[1] !== undefined,
      );
      const override = { ...entry, enabled, values: Object.fromEntries(values) };
      text = withOverride(text, level, override, pack);
    }
  }
  return { text };
}

/** Several entries for the same check and selectors count as one. */
function overridesByScope(
  overrides: readonly CheckOverride[],
  pack: string,
): Map<string, CheckOverride> {
  const all = new Map<string, CheckOverride>();
  for (const override of overrides) {
    const { check, group, node, mount } = override;
    const name = check.startsWith(`${pack}.`) ? check.slice(pack.length + 1) : check;
    const key = JSON.stringify([name, group, node, mount]);
    const earlier = all.get(key);
    all.set(key, {
      ...override,
      enabled: override.enabled ?? earlier?.enabled ?? null,
      values: { ...earlier?.values, ...override.values },
    });
  }
  return all;
}

function settingsOf(override: CheckOverride | undefined): Mapping {
  const { enabled = null, values = {} } = override ?? {};
  return { ...values, ...(enabled !== null && { enabled }) };
}
