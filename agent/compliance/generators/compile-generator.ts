import { createHash } from 'node:crypto';
import { collectorsOf } from '@/agent/monitoring/expression/collectors-of';
import type { DefinitionFile, Pack, PackFileValidator } from '@/agent/packs/pack-tree';
import { schemaError } from '@/agent/packs/schema-error';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { createTextTemplate, type Rendered } from '@/common/expression/jinja/text-template';
import type { Language } from '@/common/expression/parser';
import { createProgram, type Program } from '@/common/expression/program';
import { Missing } from '@/common/expression/values';
import {
  type CompiledCommand,
  compileCommand,
  compileCommands,
} from '../definitions/compiled-command';
import { type CompiledParameters, compileParameters } from '../definitions/compiled-parameters';
import type { CompiledRules } from '../definitions/compiled-rules';
import { asTyped, withItemRoot } from '../definitions/for-each';
import { linePattern } from '../definitions/line-pattern';
import { generatorLanguage, generatorScope, type KnownNodes } from './cluster-values';
import { generatedFile } from './generated-file';
import { memberUse } from './member-use';
import { type GeneratorDefinition, generatorSchema } from './read-generator';

const VERSION_LENGTH = 12;

/**
 * Compiles a generator into one rule that is rendered on each run.
 * @param expressions the condition language
 * @throws {AppError} INVALID with the file, line and cause
 */
export function compileGenerator(
  file: DefinitionFile,
  { templates }: Pick<Pack, 'templates'>,
  expressions: Language,
  nodes: KnownNodes,
): CompiledRules {
  const { condition, forEach, path, read } = readGenerator(file, expressions);
  const source = templates.find(({ name }) => name === read.template);
  if (source === undefined) {
    const names = templates.map(({ name }) => name).join(', ') || 'none';
    const message = `${file.at(['template'])}: generators/templates/${read.template} not found in the pack; available: ${names}`;
    throw new AppError('INVALID', message);
  }
  const text = source.text();
  const services = new Set<string>();
  const language = generatorLanguage(expressions, nodes, services);
  const inCommands = forEach === undefined ? expressions : withItemRoot(expressions);
  const parameters = compileContent(
    read,
    { path, check: read.check && compileCommand(read.check, inCommands) },
    compileTemplate(text, read.template, language, nodes),
  );
  const { mode, interval: intervalMs, command, summary = file.name } = read;
  const name = file.name;
  const postCommands = command === undefined ? [] : [command];
  const commands = compileCommands(postCommands, inCommands);
  return {
    id: `${file.pack}.${name}`,
    file,
    definition: { summary, condition: read.if, mode, intervalMs, after: read.after, rules: [] },
    condition,
    collectors: new Set(collectorsOf(condition.tree)),
    ...memberUse(text),
    services,
    rules: [
      {
        definition: {
          name,
          why: '',
          keepOnFailure: read.keep_on_failure,
          keepOnDisconnect: read.keep_on_disconnect,
          isIndependent: read.independent,
        },
        type: generatedFile,
        target: read.path,
        restarts: read.restarts,
        version: createHash('sha256')
          .update(JSON.stringify([read, text]))
          .digest('hex')
          .slice(0, VERSION_LENGTH),
        condition: null,
        forEach,
        variables: [],
        environments: [{ name: '', condition: null, parameters, postCommands, commands }],
      },
    ],
  };
}

/** The pack loader's validator for generator files. */
export function validateGenerator(language: Language): PackFileValidator {
  return (file) => errorOf(() => void readGenerator(file, language));
}

function readGenerator(file: DefinitionFile, language: Language) {
  const form = generatorSchema(file.root);
  // As a number, 0o620 would be indistinguishable from the mode 400.
  const { permissions } = Object(file.spellings);
  const document =
    permissions === undefined ? file.document : { ...Object(file.document), permissions };
  const fault = schemaError(form, document, file.at, 'a generator');
  if (fault !== undefined) throw new AppError('INVALID', fault);
  const read = form.parse(document);
  if ((read.partial_start === undefined) !== (read.partial_end === undefined)) {
    const message = `${file.at(['partial_start'])}: expected partial_start and partial_end together`;
    throw new AppError('INVALID', message);
  }
  if (read.match !== undefined && read.partial_start !== undefined) {
    const message = `${file.at(['match'])}: expected either match, for one line, or partial_start and partial_end`;
    throw new AppError('INVALID', message);
  }
  if (read.restarts?.length && read.command === undefined) {
    const message = `${file.at(['restarts'])}: restarts only describes what command does; add a command, such as systemctl restart ${read.restarts[0]}`;
    throw new AppError('INVALID', message);
  }
  if (read.match !== undefined) linePattern(read.match, `${file.at(['match'])}: match`);
  const key = file.root === undefined ? 'if' : 'generate_if';
  const condition = withLocation(file, [key], () => createProgram(read.if, language));
  return { read, condition, ...compileItems(file, read, language) };
}

/** Only with `for_each` is the path a template. */
function compileItems(
  file: DefinitionFile,
  { for_each: list, path }: GeneratorDefinition,
  language: Language,
): { forEach?: Program; path: CompiledParameters } {
  if (list === undefined) return { path: { programs: [], fill: () => path } };
  return {
    forEach: asTyped(
      withLocation(file, ['for_each'], () => createProgram(list, language)),
      file,
      [],
    ),
    path: withLocation(file, ['path'], () => compileParameters(path, withItemRoot(language))),
  };
}

/**
 * The content is the rendered template. A missing value must not produce a file that a service
 * reloads.
 */
function compileContent(
  { partial_start, partial_end, if_partial_missing, ...read }: GeneratorDefinition,
  { path, check }: { path: CompiledParameters; check: CompiledCommand | undefined },
  write: (around: EvaluationContext) => Promise<Rendered>,
): CompiledParameters {
  const { owner, group, permissions, match } = read;
  const others = Object.entries({
    owner,
    group,
    // In configuration syntax, because resolved parameters are parsed again.
    permissions: permissions?.toString(8).padStart(3, '0'),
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
      const file = path.fill(around);
      const words = check?.fill(around);
      const lacking = [file, words].find((each) => each instanceof Missing);
      return lacking ?? { file, content: text, append, ...given, ...(words && { check: words }) };
    },
  };
}

function compileTemplate(
  source: string,
  name: string,
  language: Language,
  nodes: KnownNodes,
): (around: EvaluationContext) => Promise<Rendered> {
  try {
    const template = createTextTemplate(source, language);
    return async (around) => {
      await nodes.health?.refresh();
      return template.resolve({ ...around, scope: generatorScope(around.scope, nodes) });
    };
  } catch (cause) {
    if (!(cause instanceof ExpressionError)) throw cause;
    throw new AppError('INVALID', `generators/templates/${name}: ${cause.sentence}`, { cause });
  }
}
