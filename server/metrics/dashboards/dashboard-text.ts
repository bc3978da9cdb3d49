import { isSeq, LineCounter } from 'yaml';
import { definitionProblem } from '@/common/base/definition-schema';
import { AppError } from '@/common/base/errors';
import { offsetOf, parseYaml, parseYamlValue } from '@/common/base/parse-yaml';
import { typedDocument } from '@/common/base/yaml-as-typed';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import {
  type ShownDashboard,
  serverDashboard,
  type TargetPanel,
} from '@/common/metrics/dashboard-view';

/**
 * Parses a custom dashboard.
 * @throws {AppError} INVALID with the line and reason
 */
export function readDashboardText(name: string, text: string): ShownDashboard {
  const lines = new LineCounter();
  const document = parseYaml(text, lines);
  const [fault] = document.errors;
  const lineAt = (offset: number) => lines.linePos(offset).line;
  if (fault !== undefined) {
    throw new AppError('INVALID', `Line ${lineAt(fault.pos[0])}: ${fault.message}.`);
  }
  const read = serverDashboard.safeParse(parseYamlValue(name, text));
  if (!read.success) {
    const { path, message } = definitionProblem(read.error, 'a dashboard');
    throw new AppError('INVALID', `Line ${lineAt(offsetOf(document, path))}: ${message}.`);
  }
  const { if_group: group, title, panels } = read.data;
  checkGroups([group, ...panels.flatMap((panel) => ('targets' in panel ? [panel.group] : []))]);
  return { id: name, pack: null, title, group, panels };
}

/** @throws {AppError} INVALID with the position in the expression */
function checkGroups(groups: readonly string[]): void {
  for (const group of groups) if (group.trim() !== '') readGroupSet(group);
}

/** Appends a panel, preserving comments. */
export function withPanel(text: string, panel: TargetPanel): string {
  const document = typedDocument(text);
  const panels = document.get('panels');
  const added = document.createNode(panel);
  if (isSeq(panels)) panels.add(added);
  else document.set('panels', [panel]);
  return document.toString({ lineWidth: 0 });
}

/** A file with one panel. */
export function newDashboardText(title: string, panel: TargetPanel): string {
  return withPanel(`title: ${JSON.stringify(title)}\n`, panel);
}
