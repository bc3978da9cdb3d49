import type { EditedLevel } from '@/agent/packs/edit-level';
import type { ExitCode } from '../define-command';
import type { Output } from '../output';

/**
 * Prints the result for a level's files.
 * @returns 1 if conflicts need resolving
 */
export function printEdited(
  { changes, paths, notes, conflicts, kept }: EditedLevel,
  out: Output,
): ExitCode {
  for (const [at, path] of paths.entries()) {
    out.line(changes[at]?.text === null ? `Removed ${path}.` : path);
  }
  if (kept !== undefined) out.line(`The previous versions are in ${kept}.`);
  for (const note of notes) out.line(note);
  if (paths.length === 0) out.line('No changes.');
  for (const path of conflicts) {
    out.error(`${path}: merge conflict. Resolve the lines between <<<<<<< and >>>>>>>.`);
  }
  return conflicts.length === 0 ? 0 : 1;
}
