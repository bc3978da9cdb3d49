import { createHash } from 'node:crypto';
import { AppError } from '@/common/errors';
import { ExpressionError } from '@/common/expression/fault';
import type { Surroundings } from '@/common/expression/frame';
import type { Language } from '@/common/expression/parser';
import { createProgram } from '@/common/expression/program';
import { Missing } from '@/common/expression/values';
import { createTextTemplate, type Rendered } from '@/common/template/text-template';
import type { CompiledParameters } from '../compliance/compiled-parameters';
import type { CompiledRules } from '../compliance/compiled-rules';
import { linePattern } from '../compliance/line-pattern';
import { collectorsOf } from '../expression/collectors-of';
import type { DefinitionFile, Pack, PackFileJudge } from '../packs/pack-tree';
import { faultOf, placed } from '../packs/placed';
import { schemaFault } from '../packs/schema-fault';
import { generatorLanguage, generatorScope, type KnownNodes } from './cluster-values';
import { generatedFile } from './generated-file';
import { type GeneratorDefinition, generatorForm } from './read-generator';

const VERSION_LENGTH = 12;

/**
 * A generator as a file with one rule, whose text is written anew at each run.
 * @param expressions the language of conditions
 * @throws {AppError} INVALID with the file, the line and what is wrong there
 */
export function compileGenerator(
  file: DefinitionFile,
  { templates }: Pick<Pack, 'templates'>,
  expressions: Language,
  nodes: KnownNodes,
): CompiledRules {
  const { condition, read } = readGenerator(file, expressions);
  const source = templates.find(({ name }) => name === read.template);
  if (source === undefined) {
    const names = templates.map(({ name }) => name).join(', ') || 'none';
    const message = `${file.at(['template'])}: the pack has no generators/templates/${read.template}; there are: ${names}`;
    throw new AppError('INVALID', message);
  }
  const text = source.text();
  const parameters = compileContent(read, compileTemplate(text, read.template, expressions, nodes));
  const { mode, interval: intervalMs, command, summary = file.name } = read;
  const name = file.name;
  const environment = { name: '', condition: null, parameters };
  return {
    id: `${file.pack}.${name}`,
    file,
    definition: { summary, condition: read.if, mode, intervalMs, rules: [] },
    condition,
    collectors: new Set(collectorsOf(condition.tree)),
    rules: [
      {
        definition: { name, why: '' },
        type: generatedFile,
        version: createHash('sha256')
          .update(JSON.stringify([read, text]))
          .digest('hex')
          .slice(0, VERSION_LENGTH),
        condition: null,
        variables: [],
        environments: [{ ...environment, postCommands: command === undefined ? [] : [command] }],
      },
    ],
  };
}

/** What is wrong with the file of a generator, for the loader of packs. */
export function judgeGenerator(language: Language): PackFileJudge {
  return (file) => faultOf(() => void readGenerator(file, language));
}

function readGenerator(file: DefinitionFile, language: Language) {
  const form = generatorForm(file.root);
  const fault = schemaFault(form, file.document, file.at, 'a generator');
  if (fault !== undefined) throw new AppError('INVALID', fault);
  const read = form.parse(file.document);
  if ((read.partial_start === undefined) !== (read.partial_end === undefined)) {
    const message = `${file.at(['partial_start'])}: expected partial_start and partial_end together`;
    throw new AppError('INVALID', message);
  }
  if (read.match !== undefined && read.partial_start !== undefined) {
    const message = `${file.at(['match'])}: expected either match, for one line, or partial_start and partial_end`;
    throw new AppError('INVALID', message);
  }
  if (read.match !== undefined) linePattern(read.match, `${file.at(['match'])}: match`);
  const key = file.root === undefined ? 'if' : 'generate_if';
  return { read, condition: placed(file, [key], () => createProgram(read.if, language)) };
}

/** The text is what the template writes; a value that is missing is no text to reload a service with. */
function compileContent(
  { path, partial_start, partial_end, if_partial_missing, ...read }: GeneratorDefinition,
  write: (around: Surroundings) => Promise<Rendered>,
): CompiledParameters {
  const { owner, group, permissions, check, match } = read;
  const others = Object.entries({
    owner,
    group,
    // As a person writes them, since what is filled in is read once more.
    permissions: permissions?.toString(8).padStart(3, '0'),
    check,
    match,
    start: partial_start,
    end: partial_end,
  });
  const given = Object.fromEntries(others.filter(([, is]) => is !== undefined));
  const append = if_partial_missing === 'append';
  return {
    programs: [],
    async fill(around) {
      const { text, missing } = await write(around);
      if (missing.length > 0) return new Missing(`${read.template}: ${missing[0]}`);
      return { file: path, content: text, append, ...given };
    },
  };
}

function compileTemplate(
  source: string,
  name: string,
  expressions: Language,
  nodes: KnownNodes,
): (around: Surroundings) => Promise<Rendered> {
  try {
    const template = createTextTemplate(source, generatorLanguage(expressions, nodes));
    return (around) => template.resolve({ ...around, scope: generatorScope(around.scope, nodes) });
  } catch (cause) {
    if (!(cause instanceof ExpressionError)) throw cause;
    throw new AppError('INVALID', `generators/templates/${name}: ${cause.sentence}`, { cause });
  }
}
