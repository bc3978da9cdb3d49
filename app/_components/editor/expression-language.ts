import type { Completion, CompletionSource } from '@codemirror/autocomplete';
import { StreamLanguage } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { hoverTooltip, type Tooltip } from '@codemirror/view';
import { completionAt } from '../expression/caret-context';
import type { ExpressionNames } from '../expression/use-expression-names';

const TOKENS: readonly (readonly [RegExp, string | null])[] = [
  [/^\{\{.*?(?:\}\}|$)/, 'labelName'],
  [/^(?:"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?)/, 'string'],
  [/^\d[\d.]*/, 'number'],
  [/^(?:and|or|not|in|is|if|else|for|True|False|None)\b/, 'keyword'],
  [/^\w+(?=\()/, 'variableName.function'],
  [/^(?:\w+|[\s\S])/, null],
];

const language = StreamLanguage.define({
  token: (stream) => TOKENS.find(([pattern]) => stream.match(pattern))?.[1] ?? null,
});

/** Highlighting and completion for one expression. */
export function expressionLanguage(names: ExpressionNames): Extension {
  return [language, language.data.of({ autocomplete: expressionCompletion(names, completionAt) })];
}

/** @param contextAt finds what is being typed at the caret */
export function expressionCompletion(
  names: ExpressionNames,
  contextAt: typeof completionAt,
): CompletionSource {
  return async ({ state, pos }) => {
    const typed = contextAt(state.doc.toString(), pos);
    if (typed === undefined) return null;
    const from = pos - typed.text.length;
    if (typed.is === 'name')
      return { from, options: functionCompletions(names), validFor: /^\w+$/ };
    const close = /^\s*\}\}/.test(state.sliceDoc(pos)) ? '' : '}}';
    const paths = await names.paths(typed.text);
    return {
      from,
      options: paths.map(({ label, help }) => ({ label, detail: help, apply: label + close })),
    };
  };
}

export function functionCompletions({ functions }: ExpressionNames): Completion[] {
  return functions.map(({ name, signature, summary }) => ({
    label: name,
    detail: summary,
    info: signature,
    apply: `${name}(`,
  }));
}

/** Shows the signature of the function under the pointer. */
export function functionHelp({ functions }: ExpressionNames): Extension {
  return hoverTooltip(({ state }, pos) => {
    const word = state.wordAt(pos);
    const call = word && state.sliceDoc(word.from, word.to + 1);
    const doc = functions.find(({ name }) => `${name}(` === call);
    return word && doc ? helpTooltip(word.from, word.to, `${doc.signature}\n${doc.summary}`) : null;
  });
}

export function helpTooltip(pos: number, end: number, text: string): Tooltip {
  return {
    pos,
    end,
    create: () => ({
      dom: Object.assign(document.createElement('div'), {
        className: 'cm-help',
        textContent: text,
      }),
    }),
  };
}
