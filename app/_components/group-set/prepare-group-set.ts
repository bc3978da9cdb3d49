import { findAll } from '@/common/base/fuzzy';
import { ExpressionError, type Span } from '@/common/expression/errors';
import { isGroupName } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { GroupName } from '@/common/monitoring/group-view';

/** An expression error and its character range. */
export interface SetProblem {
  readonly sentence: string;
  readonly span: Span;
}

/** @returns undefined for valid or empty input */
export function problemOf(text: string): SetProblem | undefined {
  if (text.trim() === '') return undefined;
  try {
    readGroupSet(text);
    return undefined;
  } catch (error) {
    if (error instanceof ExpressionError) return { sentence: error.sentence, span: error.span };
    throw error;
  }
}

/** For a field that accepts one group. @returns undefined for valid or empty input */
export function oneGroupError(text: string): string | undefined {
  return text.trim() === '' || isGroupName(text.trim())
    ? undefined
    : 'Enter one group name, such as web.';
}

const NAME_SIGN = /[A-Za-z0-9_.:@/+=-]/;

/** The name at or before the caret; empty between names. */
export function nameAt(text: string, caret: number): Span {
  let start = caret;
  while (start > 0 && NAME_SIGN.test(text.charAt(start - 1))) start -= 1;
  let end = caret;
  while (end < text.length && NAME_SIGN.test(text.charAt(end))) end += 1;
  return { start, end };
}

const OFFERED_MAX = 8;

/** Group suggestions at the caret; empty once the name is complete. */
export function suggestionsAt(
  groups: readonly GroupName[],
  text: string,
  caret: number,
): readonly GroupName[] {
  const { start, end } = nameAt(text, caret);
  const typed = text.slice(start, end);
  const findable = groups.map((group) => ({ group, label: group.name }));
  const found = findAll(findable, typed).map(({ group }) => group);
  const isWhole = found.length === 1 && found[0]?.name === typed;
  return isWhole ? [] : found.slice(0, OFFERED_MAX);
}

/** Replaces the name at the caret and returns the new text and caret position. */
export function withName(
  text: string,
  caret: number,
  name: string,
): { readonly text: string; readonly caret: number } {
  const { start, end } = nameAt(text, caret);
  return { text: text.slice(0, start) + name + text.slice(end), caret: start + name.length };
}
