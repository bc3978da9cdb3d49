import type { DraftFile } from '@/common/packs/editor-draft';
import { mergeTexts } from '@/common/packs/edits/merge-texts';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackFileChange } from '@/common/packs/pack-revision';

export type DraftFiles = readonly DraftFile[];

/** A file stays based on the text that was deployed at its first edit. */
export function withChange(
  files: DraftFiles,
  change: PackFileChange,
  deployed: PackTexts,
): DraftFiles {
  const present = deployed.get(change.path) ?? null;
  const own = files.find(({ path }) => path === change.path);
  const before = own === undefined || own.text === present ? present : own.before;
  const others = without(files, change.path);
  return change.text === present ? others : [...others, { ...own, ...change, before }];
}

export function without(files: DraftFiles, path: string): DraftFiles {
  return files.filter((file) => file.path !== path);
}

/** The files that differ from the deployed ones, by path. */
export function pendingFiles(files: DraftFiles, deployed: PackTexts): DraftFiles {
  return files
    .filter(({ path, text }) => text !== (deployed.get(path) ?? null))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Whether someone has deployed this file since the draft began to edit it. */
export function isConflict({ path, before }: DraftFile, deployed: PackTexts): boolean {
  return before !== (deployed.get(path) ?? null);
}

/** Bases a file on the deployed text, with or without the changes that were deployed meanwhile. */
export function rebased(
  files: DraftFiles,
  { path, text, before }: DraftFile,
  deployed: PackTexts,
  how: 'merge' | 'replace',
): DraftFiles {
  const present = deployed.get(path);
  const isMerged = how === 'merge' && text !== null && present !== undefined;
  const resolved = isMerged ? mergeTexts(text, before ?? '', present, 'deployed').text : text;
  return withChange(without(files, path), { path, text: resolved }, deployed);
}

/** Combines the changes that two browser tabs made to the same saved draft. */
export function mergeDrafts(saved: DraftFiles, own: DraftFiles, other: DraftFiles): DraftFiles {
  return [...new Set([...own, ...other].map(({ path }) => path))].flatMap((path) => {
    const [base, mine, theirs] = [saved, own, other].map((files) =>
      files.find((file) => file.path === path),
    );
    if (isSame(mine, base)) return theirs ?? [];
    if (isSame(theirs, base)) return mine ?? [];
    return mergeFiles(base, mine, theirs) ?? [];
  });
}

/** Written text is kept in preference to a deletion. */
function mergeFiles(base?: DraftFile, mine?: DraftFile, theirs?: DraftFile): DraftFile | undefined {
  if (typeof theirs?.text !== 'string') return mine ?? theirs;
  if (typeof mine?.text !== 'string') return theirs;
  const ancestor = base?.text ?? mine.before ?? '';
  return { ...mine, text: mergeTexts(mine.text, ancestor, theirs.text, 'other tab').text };
}

export function isSame(one: DraftFile | undefined, other: DraftFile | undefined): boolean {
  return one?.path === other?.path && one?.text === other?.text && one?.before === other?.before;
}
