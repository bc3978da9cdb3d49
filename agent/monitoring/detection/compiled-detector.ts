import type { DefinitionFile, PackFileValidator } from '@/agent/packs/pack-tree';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { GROUP_NAME_FORM, isGroupName } from '@/common/expression/group-set/group-set';
import type { Language } from '@/common/expression/parser';
import { createProgram, type Program } from '@/common/expression/program';
import { createTemplate, type Template } from '@/common/expression/template';
import { type DetectorDefinition, readDetector } from '@/common/monitoring/read-detector';
import { collectorsOf } from '../expression/collectors-of';
import { type Inputs, inputsOf } from '../expression/inputs';

/** A detector whose expressions are compiled. */
export interface CompiledDetector {
  /** `system.distribution`: the pack and the file. */
  readonly id: string;
  readonly file: DefinitionFile;
  readonly definition: DetectorDefinition;
  readonly condition: Program;
  readonly groups: readonly Template[];
  /** The collectors that it reads from. */
  readonly collectors: ReadonlySet<string>;
  readonly inputs: Inputs;
}

/** @throws {AppError} INVALID with the file, line and cause */
export function compileDetector(file: DefinitionFile, language: Language): CompiledDetector {
  const definition = readDetector(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const [ifKey, groupsKey] =
    file.root === undefined ? ['if', 'groups'] : ['apply_if', 'add_groups'];
  const condition = withLocation(file, [ifKey], () =>
    createProgram(definition.condition, language),
  );
  const groups = definition.groups.map((text, at) =>
    withLocation(file, [groupsKey, at], () =>
      groupTemplate(text, file.at([groupsKey, at]), language),
    ),
  );
  const programs = [condition, ...groups.flatMap((template) => template.programs)];
  return {
    id: `${file.pack}.${file.name}`,
    file,
    definition,
    condition,
    groups,
    collectors: new Set(programs.flatMap(({ tree }) => collectorsOf(tree))),
    inputs: inputsOf(programs),
  };
}

/** The pack loader's validator for detector files. */
export function validateDetector(language: Language): PackFileValidator {
  return (file) => errorOf(() => compileDetector(file, language));
}

/** A group name without references is validated at compile time. */
function groupTemplate(text: string, place: string, language: Language): Template {
  const template = createTemplate(text, language);
  const wrong = template.programs.length > 0 ? undefined : groupsIn(text).wrong[0];
  if (wrong === undefined) return template;
  throw new AppError('INVALID', `${place}: ${wrong}`);
}

export interface NamedGroups {
  readonly names: readonly string[];
  /** Error messages for invalid names. */
  readonly wrong: readonly string[];
}

/** The group names in a rendered template. Lists render as comma-separated text. */
export function groupsIn(text: string): NamedGroups {
  const words = text.split(',').map((word) => word.trim());
  const names = words.filter(isGroupName);
  const wrong = words
    .filter((word) => !isGroupName(word))
    .map((word) => `expected ${GROUP_NAME_FORM} as the group name, found ${shown(word)}`);
  return { names: [...new Set(names)], wrong };
}

function shown(word: string): string {
  return word === '' ? 'nothing' : JSON.stringify(word.slice(0, 140));
}
