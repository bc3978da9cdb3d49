import type { LineProblem } from '@/app/_components/editor/create-editor';
import type { DraftFile } from '@/common/packs/editor-draft';
import { conflictLine } from '@/common/packs/edits/merge-texts';
import type { PackDraftCheck } from '@/common/packs/pack-revision';
import { SECRET_PLACEHOLDER } from '@/common/packs/parameters/pack-secret';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { DraftFiles } from './draft-files';
import { lintYaml } from './lint-yaml';
import { loadSchema } from './schema-lookup';

export interface DraftProblem extends LineProblem {
  /** Empty if it concerns no single file. */
  readonly path: string;
}

/** `shop/checks/a.yaml:2:1: `, `shop/pack.yaml: `, or for a template `…: line 2, column 5: `. */
const LOCATION =
  /^([\w-]+\/[\w./-]+\.(?:ya?ml|tpl|md))(?::(\d+))?(?::(\d+))?: (?:(?:line (\d+), )?column (\d+): )?/;

/** Splits a validation message into its location and its text. */
export function locate(
  text: string,
  severity: DraftProblem['severity'],
  paths: readonly string[],
): DraftProblem {
  const [prefix = '', file = '', line, column, innerLine, innerColumn] = LOCATION.exec(text) ?? [];
  // Templates are named by their path within the pack.
  const path = file.startsWith('generators/templates/')
    ? paths.find((each) => each.endsWith(`/${file}`))
    : file;
  if (path === undefined) return { path: '', line: 1, column: 1, severity, message: text };
  return {
    path,
    line: Number(line ?? innerLine ?? 1),
    column: Number(column ?? innerColumn ?? 1),
    severity,
    message: text.slice(prefix.length),
  };
}

/** The result of a validation by line. If it failed, further errors in each file are added. */
export async function draftProblems(
  files: DraftFiles,
  { faults, warnings = [] }: PackDraftCheck,
): Promise<DraftProblem[]> {
  const paths = files.map(({ path }) => path);
  const linted = faults.length === 0 ? [] : (await Promise.all(files.map(lint))).flat();
  const own = [...files.flatMap(unfinishedEdits), ...linted];
  const reported = [
    ...faults.map((fault) => locate(fault, 'error', paths)),
    ...warnings.map((warning) => locate(warning, 'warning', paths)),
  ];
  return [
    ...own,
    ...reported.filter(
      ({ path, line }) => !own.some((one) => one.path === path && one.line === line),
    ),
  ].sort((a, b) => a.path.localeCompare(b.path) || a.line - b.line);
}

async function lint({ path, text }: DraftFile): Promise<DraftProblem[]> {
  if (text === null || !/\.ya?ml$/.test(path) || conflictLine(text) > 0) return [];
  return lintYaml(text, await loadSchema(path)).map((problem) => ({ ...problem, path }));
}

/** Merge conflicts, and secrets that were removed when the draft was saved. */
function unfinishedEdits({ path, text, before }: DraftFile): DraftProblem[] {
  const at = (line: number, severity: DraftProblem['severity'], message: string): DraftProblem[] =>
    line === 0 ? [] : [{ path, line, column: 1, severity, message }];
  const isRemoved = (line: string): boolean =>
    packOfParameters(path) !== undefined &&
    (line.match(SECRET_PLACEHOLDER) ?? []).some((placeholder) => !before?.includes(placeholder));
  return [
    ...at(
      conflictLine(text ?? ''),
      'error',
      'Merge conflict. Keep the lines that you want between <<<<<<< and >>>>>>>, and delete the markers.',
    ),
    ...(text ?? '')
      .split('\n')
      .flatMap((line, index) =>
        isRemoved(line)
          ? at(index + 1, 'warning', 'Drafts do not store secrets. Enter the value again.')
          : [],
      ),
  ];
}
