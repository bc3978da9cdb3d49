import { stringify } from 'yaml';
import { typedDocument, typedValue } from '@/common/base/yaml-as-typed';
import { createPath, pathText } from '@/common/expression/path';
import type { CustomCheck } from '@/common/monitoring/custom-check';
import { type Watch, watch } from '@/common/monitoring/watch';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackFileChange } from '@/common/packs/pack-revision';
import { overridesIn, withOverride } from './threshold-files';

export const CUSTOM_PACK = 'custom';
export const CUSTOM_PACK_SUMMARY = 'Checks created in the dashboard.';
const PARAMETERS_PATH = `${CUSTOM_PACK}/parameters.yaml`;
const SEVERITIES = ['critical', 'warning'] as const;

export function customCheckPath({ kind, name }: Pick<CustomCheck, 'kind' | 'name'>): string {
  return `${CUSTOM_PACK}/${kind === 'node' ? 'checks' : 'rules'}/${name}.yaml`;
}

/** Older agents ignore this folder, but would reject the same file in `checks`. */
export function watchPath(name: string): string {
  return `${CUSTOM_PACK}/watches/${name}.yaml`;
}

/** @returns null if the file is invalid or disabled */
export function watchIn(text: string): Watch | null {
  try {
    const { enabled = true, ...document } = Object(typedValue(text));
    return enabled === true ? watch.parse(document) : null;
  } catch {
    return null;
  }
}

function parameterOf(name: string, severity: string): string {
  return `${name.replaceAll('-', '_')}_${severity}`;
}

function thresholdsOf(check: CustomCheck) {
  return SEVERITIES.flatMap((severity) => {
    const value = check[severity];
    return value === null ? [] : [{ severity, value }];
  });
}

function referenceOf(root: string, segments: readonly string[]): string {
  return `{{${pathText(createPath(root, segments))}}}`;
}

function outputWordsOf(
  path: readonly string[],
  complement: boolean,
): { subject: string; unit: string } {
  // The output is a template, so only plain characters of the path are kept.
  const metric = path.join('.').replace(/[^\w%./*-]/g, '_');
  if (!complement) return { subject: metric, unit: '' };
  return metric === 'cpustats.cpu_all.%idle'
    ? { subject: 'CPU usage', unit: ' %' }
    : { subject: `100 - ${metric}`, unit: '' };
}

/**
 * A check whose thresholds are parameters, so that they can be overridden and backtested.
 * @param hasItems whether all agents support `for_each`, which gives each match of `*` a state
 */
export function nodeCheckFiles(
  check: Extract<CustomCheck, { kind: 'node' }>,
  files: PackTexts,
  hasItems = false,
): PackFileChange[] {
  const { name, summary, direction, path, group, complement = false } = check;
  const reference = referenceOf('collector', path);
  const itemAt = hasItems ? path.indexOf('*') : -1;
  const own = path.slice(itemAt + 1);
  const read = itemAt === -1 ? reference : referenceOf('item', own.length > 0 ? own : ['value']);
  const worst = (direction === 'above') === complement ? 'min' : 'max';
  const measured = own.includes('*') ? `${worst}(${read})` : read;
  const value = complement ? `100 - ${measured}` : measured;
  const { subject, unit } = outputWordsOf(path, complement);
  const parameters = typedDocument(
    withNodeScope(files.get(PARAMETERS_PATH) ?? '', name, check.nodeId),
  );
  const conditions = thresholdsOf(check).flatMap(({ severity, value: threshold }) => {
    const parameter = parameterOf(name, severity);
    const help = `The state is ${severity} if the value is ${direction} this threshold.`;
    parameters.set(parameter, parameters.createNode({ type: 'float', default: threshold, help }));
    return [
      [
        `${severity}_if`,
        `{{variables.value}} ${direction === 'above' ? '>' : '<'} {{parameters.${parameter}}}`,
      ],
      [
        `${severity}_output`,
        `${subject} is {{variables.shown}}${unit} (threshold {{parameters.${parameter}}}${unit})`,
      ],
    ];
  });
  const definition = {
    summary,
    ...(group !== '' && { if_group: group }),
    // Unlike is_missing(), a comparison makes the check unknown if the collector fails.
    ...(check.skipsMissing && { if: `${reference} != None` }),
    ...(itemAt !== -1 && {
      for_each: referenceOf('collector', path.slice(0, itemAt)),
      skip_if: `is_missing(${read}) and not is_missing(${reference})`,
    }),
    variables: { value, shown: 'round({{variables.value}}, 2)' },
    ...Object.fromEntries(conditions),
    ok_output: `${subject} is {{variables.shown}}${unit}`,
    for: check.for,
  };
  return [
    { path: customCheckPath(check), text: stringify(definition, { lineWidth: 0 }) },
    { path: PARAMETERS_PATH, text: parameters.toString({ lineWidth: 0 }) },
  ];
}

/** Overrides that a removed check of the same name left behind must not disable the new one. */
function withNodeScope(text: string, check: string, node: string | undefined): string {
  const cleared = withoutOverrides(text, check);
  if (node === undefined) return cleared;
  const everywhere = { check, group: '', node: '', mount: '', values: {} };
  const disabled = withOverride(cleared, 'global', { ...everywhere, enabled: false });
  return withOverride(disabled, 'global', { ...everywhere, node, enabled: true });
}

function withoutOverrides(text: string, name: string): string {
  return overridesIn(text, 'global')
    .filter(({ check }) => check === name)
    .reduce(
      (rest, override) => withOverride(rest, 'global', { ...override, enabled: null, values: {} }),
      text,
    );
}

/** A Prometheus rule file with one rule per severity. */
export function queryRuleText(check: Extract<CustomCheck, { kind: 'query' }>): string {
  const { name, summary, direction, critical } = check;
  // A trailing comment would swallow the closing parenthesis.
  const query = check.query.includes('#') ? `(${check.query}\n)` : `(${check.query})`;
  const [beyond, within] = direction === 'above' ? ['>', '<='] : ['<', '>='];
  const rules = thresholdsOf(check).map(({ severity, value }) => ({
    alert: name,
    expr: `${query} ${beyond} ${value}${severity === 'warning' && critical !== null ? ` ${within} ${critical}` : ''}`,
    for: check.for,
    labels: { severity },
    annotations: {
      summary: summary.replaceAll('{{', '{ {'),
      description: `value is {{ $value | humanize }} (threshold ${value})`,
    },
  }));
  return stringify({ groups: [{ name, interval: '15s', rules }] }, { lineWidth: 0 });
}

/** Removes a node check's parameters and overrides. */
export function withoutCheckParameters(name: string, files: PackTexts): PackFileChange[] {
  const text = withoutOverrides(files.get(PARAMETERS_PATH) ?? '', name);
  if (text === '') return [{ path: PARAMETERS_PATH, text: null }];
  const parameters = typedDocument(text);
  for (const severity of SEVERITIES) parameters.delete(parameterOf(name, severity));
  const isEmpty = Object.keys(parameters.toJS()).length === 0;
  return [{ path: PARAMETERS_PATH, text: isEmpty ? null : parameters.toString({ lineWidth: 0 }) }];
}
