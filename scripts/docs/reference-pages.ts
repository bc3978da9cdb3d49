import { loadFunctions } from '@/agent/packs/function-loader';
import { signatureOf } from '@/common/expression/bind-arguments';
import { createLanguage, describeFunctions } from '@/common/expression/function-table';
import { functionsMarkdown } from '@/common/expression/functions-markdown';
import { FILTERS } from '@/common/expression/jinja/template-language';
import { SCHEMA_FILES } from '../schemas/pack-schemas';
import { channelReference } from './channel-reference';
import { cliReference } from './cli-reference';
import { code, table, withGenerated } from './markdown';
import { BUILT_IN, collectorReference, packReference } from './pack-reference';
import { ruleTypeFormsText } from './rule-type-forms';
import { apiReference, ruleTypeReference, settingsReference } from './schema-reference';

type Pages = Readonly<Record<string, () => Promise<string>>>;

/** Renderers by path, relative to the project root, which must be the working directory. */
export const REFERENCE_PAGES: Pages = {
  ...page('api', apiReference),
  ...page('channels', channelReference),
  ...page('cli', cliReference),
  ...page('collectors', collectorReference),
  ...page('configuration', settingsReference),
  ...page('packs', packReference),
  ...page('rule-types', ruleTypeReference),
  'server/packs/forms/rule-types.json': async () => ruleTypeFormsText(),
  ...page('templates', filterReference),
  'docs/reference/functions.md': functionReference,
  ...SCHEMA_FILES,
};

function page(name: string, blocks: () => string[] | Promise<string[]>): Pages {
  const path = `docs/reference/${name}.md`;
  return { [path]: async () => withGenerated(path, await blocks()) };
}

async function functionReference(): Promise<string> {
  const { functions } = await loadFunctions(BUILT_IN);
  const language = createLanguage(functions.map((loaded) => loaded.function));
  return functionsMarkdown(describeFunctions(language.functions.values()));
}

function filterReference(): string[] {
  const sorted = [...FILTERS].sort((a, b) => (a.name < b.name ? -1 : 1));
  const rows = sorted.map((filter) => [
    // The first parameter is the value before the pipe.
    code(signatureOf({ ...filter, parameters: filter.parameters.slice(1) }).replace('()', '')),
    filter.summary,
    filter.examples.map(([input, result]) => `${code(input)} → ${code(result)}`).join('; '),
  ]);
  return [table(['Filter', 'Description', 'Example'], rows)];
}
