import type { CompletionSource } from '@codemirror/autocomplete';
import { jinja } from '@codemirror/lang-jinja';
import { LanguageSupport, StreamLanguage } from '@codemirror/language';
import { EditorState, type Extension } from '@codemirror/state';
import { functionCompletions, functionHelp } from '@/app/_components/editor/expression-language';
import type { ExpressionNames } from '@/app/_components/expression/use-expression-names';

/** The text around the tags, which the library would treat as HTML. */
const plainText = StreamLanguage.define({
  token(stream) {
    stream.skipToEnd();
    return null;
  },
});

/** The library's own list has tags and filters that agents do not support. */
const TAGS = 'if elif else endif for endfor set endset do block endblock raw endraw'.split(' ');

const GENERATOR_NAMES = [
  { label: 'node', detail: 'This node, with name, addr, groups and zone.' },
  { label: 'nodes', detail: 'All members by ID.' },
  { label: 'service_members(', detail: 'The members that serve a service, with address and port.' },
  { label: 'enrolled_members(', detail: 'The nodes of a group, up or down, for access lists.' },
  { label: 'ok_nodes(', detail: 'The live members of a group, whatever their checks report.' },
  { label: 'kv_get(', detail: 'A value from the key-value store.' },
  { label: 'kv_list(', detail: 'All keys with a prefix.' },
];

/** Jinja highlighting, with completion inside tags. */
export function templateLanguage(names: ExpressionNames): Extension {
  const sources = [{ autocomplete: tagCompletion(names) }];
  return [
    jinja({ base: new LanguageSupport(plainText) }).language,
    EditorState.languageData.of(() => sources),
    functionHelp(names),
  ];
}

function tagCompletion(names: ExpressionNames): CompletionSource {
  return async (context) => {
    const tag = context.matchBefore(/\{[{%](?:(?![%}]\}).)*$/)?.text;
    const word = context.matchBefore(/[\w.]*/);
    if (tag === undefined || word === null || (word.text === '' && !context.explicit)) return null;
    const { from } = word;
    if (/^\{%[-+]?\s*\w*$/.test(tag)) return { from, options: TAGS.map((label) => ({ label })) };
    const paths = (await names.paths(word.text)).map(({ label, help }) => ({
      label,
      detail: help,
    }));
    return { from, options: [...GENERATOR_NAMES, ...paths, ...functionCompletions(names)] };
  };
}
