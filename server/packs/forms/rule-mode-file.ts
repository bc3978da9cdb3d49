import { type Document, isSeq, LineCounter, YAMLSeq } from 'yaml';
import { AppError } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import {
  RULE_MODES_FILE,
  type RuleModeEntry,
  ruleModeEntries,
} from '@/common/compliance/rule-modes';

/** @throws {AppError} INVALID */
export function modesIn(text: string): RuleModeEntry[] {
  return entriesOf(parseYaml(text, new LineCounter()));
}

/**
 * Replaces the selected entries, and keeps the others with their comments.
 * @returns null if no entry remains
 */
export function withModes(
  text: string,
  isReplaced: (entry: RuleModeEntry) => boolean,
  added: readonly RuleModeEntry[],
): string | null {
  const document = parseYaml(text, new LineCounter());
  const entries = entriesOf(document);
  const list = isSeq(document.contents) ? document.contents : new YAMLSeq();
  list.items = [
    ...list.items.filter((_, at) => !isReplaced(entries[at] as RuleModeEntry)),
    ...added.map((entry) => document.createNode(entry, { flow: true })),
  ];
  if (list.items.length === 0) return null;
  if (added.length === 0 && list.items.length === entries.length) return text;
  document.contents = list;
  return document.toString({ lineWidth: 0 });
}

function entriesOf(document: Document): RuleModeEntry[] {
  const entries =
    document.errors.length === 0
      ? ruleModeEntries.safeParse(document.toJS() ?? []).data
      : undefined;
  if (entries !== undefined) return entries;
  throw new AppError(
    'INVALID',
    `This pack's ${RULE_MODES_FILE} is invalid. Open it in the editor.`,
  );
}
