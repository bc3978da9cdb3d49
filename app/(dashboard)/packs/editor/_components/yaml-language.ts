import { CompletionContext, type CompletionSource } from '@codemirror/autocomplete';
import { yaml } from '@codemirror/lang-yaml';
import { EditorState, type Extension } from '@codemirror/state';
import { hoverTooltip } from '@codemirror/view';
import {
  expressionCompletion,
  functionHelp,
  helpTooltip,
} from '@/app/_components/editor/expression-language';
import type { MetricNames } from '@/app/_components/editor/use-metric-names';
import { completionInFile } from '@/app/_components/expression/caret-context';
import type { ExpressionNames } from '@/app/_components/expression/use-expression-names';
import { schemaNameOf } from '@/common/packs/pack-schema';
import { choicesOf, helpOf, loadSchema, propertiesOf, schemasAt } from './schema-lookup';
import { yamlPosition } from './yaml-position';

/** YAML with completion and help for a pack file's keys, expressions and queries. */
export function yamlLanguage(
  path: string,
  names: ExpressionNames,
  metrics: MetricNames,
): Extension {
  const sources = [
    schemaCompletion(path),
    schemaNameOf(path) === 'metric-rules'
      ? queryCompletion(metrics)
      : expressionCompletion(names, completionInFile),
  ].map((autocomplete) => ({ autocomplete }));
  return [yaml(), EditorState.languageData.of(() => sources), keyHelp(path), functionHelp(names)];
}

function schemaCompletion(path: string): CompletionSource {
  return async ({ state, pos, explicit }) => {
    const position = yamlPosition(state.sliceDoc(0, pos));
    const schema = await loadSchema(path);
    if (position === undefined || schema === undefined) return null;
    const { keys, is, typed } = position;
    if (typed === '' && !explicit) return null;
    const schemas = schemasAt(schema, keys);
    const colon = state.sliceDoc(pos, pos + 1) === ':' ? '' : ': ';
    const options =
      is === 'value'
        ? choicesOf(schemas).map((label) => ({ label }))
        : propertiesOf(schemas).map(([label, value]) => ({
            label,
            detail: helpOf(value),
            info: helpOf(value),
            apply: label + colon,
          }));
    return { from: pos - typed.length, options, validFor: /^[\w-]*$/ };
  };
}

/** Completes the value of `expr` as a PromQL document of its own. */
function queryCompletion(metrics: MetricNames): CompletionSource {
  return async ({ state, pos, explicit }) => {
    const line = state.doc.lineAt(pos);
    const before = line.text.slice(0, pos - line.from);
    const { keys = [] } =
      yamlPosition(`${state.sliceDoc(0, line.from)}${/^[\s-]*/.exec(before)}`) ?? {};
    const start = /^[\s-]*expr:\s+["']?/.exec(before)?.[0].length;
    if (start === undefined && keys.at(-1) !== 'expr') return null;
    const { promqlCompletion, promqlLanguage } = await import(
      '@/app/_components/editor/promql-language'
    );
    const doc = before.slice(start);
    const query = EditorState.create({ doc, extensions: promqlLanguage(metrics) });
    const found = await promqlCompletion(metrics).promQL(
      new CompletionContext(query, doc.length, explicit),
    );
    return found && { ...found, from: pos - doc.length + found.from, to: pos };
  };
}

function keyHelp(path: string): Extension {
  return hoverTooltip(async ({ state }, pos) => {
    const [rest] = /^[\w-]*(?=:)/.exec(state.sliceDoc(pos, state.doc.lineAt(pos).to)) ?? [];
    if (rest === undefined) return null;
    const end = pos + rest.length;
    const position = yamlPosition(state.sliceDoc(0, end));
    const schema = await loadSchema(path);
    if (position?.is !== 'key' || schema === undefined) return null;
    const help = helpOf(schemasAt(schema, [...position.keys, position.typed])[0] ?? {});
    return help === '' ? null : helpTooltip(end - position.typed.length, end, help);
  });
}
