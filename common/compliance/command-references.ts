import { nearest } from '@/common/base/nearest';
import { referenceEnd } from '@/common/expression/reference-end';
import { splitArguments } from '@/common/monitoring/plugin-arguments';

/** Literal text, or a reference including its braces. */
export interface CommandPart {
  readonly text: string;
  readonly isReference: boolean;
}

export type IsReference = (text: string) => boolean;

const ROOTS = ['item', 'parameters', 'variables', 'collector', 'configuration'];
/** Stands for a reference while a command is split. It is in a private use area. */
const MASK = '\ue000';
const MASKED = /\ue000(\d+)\ue000/g;

/** The first name in `{{item.name}}`. */
export function rootOf(reference: string): string {
  return /^\{\{\s*(\w+)/.exec(reference)?.[1] ?? '';
}

/**
 * Other programs use these braces too, as in `docker inspect --format {{.State.Status}}`. Only a
 * path that starts with one of our names, or with a misspelling of one, is a reference.
 */
export function isOwnReference(text: string): boolean {
  const root = rootOf(text);
  return root === 'item' || (/^\{\{\s*\w+\./.test(text) && nearest(root, ROOTS) !== undefined);
}

export function commandParts(word: string, isReference: IsReference): CommandPart[] {
  const parts: CommandPart[] = [];
  let literalAt = 0;
  for (let start = word.indexOf('{{'); start !== -1;) {
    const end = referenceEnd(word, start, word.length) ?? word.length;
    const text = word.slice(start, end);
    const isFound = isReference(text);
    if (isFound) {
      parts.push({ text: word.slice(literalAt, start), isReference: false });
      parts.push({ text, isReference: true });
      literalAt = end;
    }
    start = word.indexOf('{{', isFound ? end : start + 1);
  }
  parts.push({ text: word.slice(literalAt), isReference: false });
  return parts.filter(({ text }) => text !== '');
}

/** The references in a command's arguments. */
export function referencesIn(words: readonly string[]): string[] {
  return words.flatMap((word) =>
    commandParts(word, isOwnReference).flatMap(({ text, isReference }) =>
      isReference ? text : [],
    ),
  );
}

/**
 * Splits a command into arguments. The spaces and quotes of a reference do not count.
 * @returns an error message if the text needs a shell
 */
export function splitCommand(text: string, isReference: IsReference): string[] | string {
  const parts = commandParts(text, isReference);
  const masked = parts.map((part, at) => (part.isReference ? `${MASK}${at}${MASK}` : part.text));
  const words = splitArguments(masked.join(''));
  if (typeof words === 'string') return words;
  return words.map((word) => word.replace(MASKED, (mask, at) => parts[Number(at)]?.text ?? mask));
}

/** Why a reference can never have a value; `undefined` if it may. */
export function referenceProblem(reference: string, hasItems: boolean): string | undefined {
  const root = rootOf(reference);
  if (root === 'item') return hasItems ? undefined : `${reference} in a command needs for_each`;
  if (ROOTS.includes(root)) return undefined;
  return `${reference} in a command is unknown; did you mean ${nearest(root, ROOTS)}?`;
}
