import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  parseDocument,
  stringify,
  visit,
} from 'yaml';
import { definitionProblem } from '@/common/base/definition-schema';
import { AppError } from '@/common/base/errors';
import { parseYamlValue, withLineFeeds } from '@/common/base/parse-yaml';
import { type MonitorDefinition, monitorDefinition, monitorName } from './monitor';
import { monitorNameOf, monitorPath } from './monitor-path';

/** Keys whose values are text, or lists of text. */
const TEXT_KEYS = [
  'title',
  'tags',
  'nodes',
  'parents',
  'group',
  'headers',
  'body',
  'user',
  'proxy_user',
  'contains',
  'json',
  'failure_pattern',
];

/** @throws {AppError} INVALID with the path and the key */
export function parseMonitorFile(path: string, text: string): MonitorDefinition {
  const name = monitorName.safeParse(monitorNameOf(path));
  if (!name.success || path !== monitorPath(name.data)) {
    const expected =
      'expected monitors/targets/NAME.yaml, with lowercase letters, digits and dashes in NAME';
    throw new AppError('INVALID', `${path}: ${expected}.`);
  }
  const parsed = monitorDefinition.safeParse(
    parseYamlValue(path, text, (document) => {
      refuseCutPattern(path, document, text);
      keepAsTyped(document, text);
    }),
  );
  if (parsed.success) return parsed.data;
  throw new AppError(
    'INVALID',
    `${path}: ${definitionProblem(parsed.error, 'a monitor').message}.`,
  );
}

/** YAML would read `error #1205` as `error`. */
function refuseCutPattern(path: string, document: Document, text: string): void {
  const node = document.get('failure_pattern', true);
  if (!isScalar(node) || node.type !== 'PLAIN' || !/^[ \t]+#\d/.test(text.slice(node.range?.[1])))
    return;
  throw new AppError(
    'INVALID',
    `${path}: failure_pattern: " #" starts a comment. If it is one, put a space after "#"; otherwise quote the pattern.`,
  );
}

/** YAML would read `1.10` as 1.1, `!web` as a tag without a value, and a JSON body as a mapping. */
function keepAsTyped(document: Document, text: string): void {
  if (!isMap(document.contents)) return;
  for (const key of TEXT_KEYS) {
    const value = document.get(key, true);
    if (!isNode(value)) continue;
    if (['body', 'contains'].includes(key) && isCollection(value) && value.flow && value.range) {
      document.set(key, text.slice(value.range[0], value.range[1]));
      continue;
    }
    visit(value, {
      Scalar(_, node) {
        if (node.tag?.startsWith('!')) node.value = `${node.tag} ${node.source}`.trim();
        else if (node.value !== null) node.value = node.source;
      },
    });
  }
}

export function withPaused(text: string, isPaused: boolean): string {
  return withValue(text, 'paused', String(isPaused));
}

export function withParents(text: string, parents: readonly string[]): string {
  return withValue(text, 'parents', `[${parents.map((ref) => JSON.stringify(ref)).join(', ')}]`);
}

/** Edits the text in place, because printing it again would change values such as `007`. */
function withValue(text: string, key: string, value: string): string {
  const source = withLineFeeds(text);
  const { contents } = parseDocument(source);
  if (!isMap(contents))
    throw new AppError('INVALID', 'The monitor file is invalid. Edit it first.');
  const pair = contents.items.find((item) => isScalar(item.key) && item.key.value === key);
  if (pair?.value) {
    // A block list includes its final line break.
    const end = source.slice(0, pair.value.range[1]).trimEnd().length;
    return `${source.slice(0, pair.key.range[1])}: ${value}${source.slice(end)}`;
  }
  const [start] = contents.range;
  if (contents.flow)
    return `${source.slice(0, start + 1)}"${key}": ${value}, ${source.slice(start + 1)}`;
  const before = source.slice(0, start);
  const indent = before.slice(before.lastIndexOf('\n') + 1).replace('\uFEFF', '');
  const newline = source.includes('\r\n') ? '\r\n' : '\n';
  return `${before}${key}: ${value}${newline}${indent}${source.slice(start)}`;
}

export function monitorText(definition: MonitorDefinition): string {
  const entries = Object.entries(definition).filter(([, value]) => String(value) !== '');
  return stringify(Object.fromEntries(entries), { lineWidth: 0 });
}
