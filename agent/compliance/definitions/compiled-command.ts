import { AppError } from '@/common/base/errors';
import {
  commandParts,
  type IsReference,
  isOwnReference,
  referenceProblem,
  referencesIn,
  rootOf,
  splitCommand,
} from '@/common/compliance/command-references';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Language } from '@/common/expression/parser';
import type { Program } from '@/common/expression/program';
import { createTemplate, type Template } from '@/common/expression/template';
import { Missing } from '@/common/expression/values';
import { splitArguments } from '@/common/monitoring/plugin-arguments';
import { type FilledPart, joinArguments } from './shell-script';

/** A command whose arguments may contain references. Each value stays within its argument. */
export interface CompiledCommand {
  readonly programs: readonly Program[];
  /** @throws {AppError} INVALID for a reference that waiting does not supply */
  fill(around: EvaluationContext): readonly string[] | Missing;
}

type Word = readonly (string | Template)[];

/**
 * For `post_commands`, and a generator's `command` and `check`. An invalid reference fails the rule
 * and not its file, because earlier versions loaded it as text.
 */
export function compileCommand(words: readonly string[], language: Language): CompiledCommand {
  const references = referencesIn(words);
  if (references.length === 0) return { programs: [], fill: () => words };
  const hasItems = language.roots.has('item');
  const problem = references.map((each) => referenceProblem(each, hasItems)).find(Boolean);
  if (problem !== undefined) return failing(problem);
  try {
    return compiled(words.map((word) => compileWord(word, isOwnReference, language)));
  } catch (error) {
    if (error instanceof ExpressionError) return failing(`in a command: ${error.sentence}`);
    throw error;
  }
}

/** @returns `undefined` if none has a reference */
export function compileCommands(
  commands: readonly (readonly string[])[],
  language: Language,
): CompiledCommand[] | undefined {
  if (referencesIn(commands.flat()).length === 0) return undefined;
  return commands.map((words) => compileCommand(words, language));
}

/**
 * For a rule type's parameter that is a command. There, every `{{` starts a reference.
 * @returns `undefined` if it has none, or if one reference is the whole command
 * @throws {ExpressionError} for an invalid reference
 */
export function compileCommandParameter(
  value: unknown,
  language: Language,
): CompiledCommand | undefined {
  const words = typeof value === 'string' ? splitCommand(value, () => true) : value;
  const isText = (word: unknown): word is string => typeof word === 'string';
  if (!Array.isArray(words) || !words.every(isText)) return undefined;
  const all = words.map((word) => compileWord(word, () => true, language));
  if (all.flat().every(isText) || (isText(value) && all.flat().length === 1)) return undefined;
  const unquoted = isText(value) ? ` ${value} ` : '';
  return compiled(all, (reference) => unquoted.includes(` ${reference} `));
}

function compileWord(word: string, isReference: IsReference, language: Language): Word {
  return commandParts(word, isReference).map((part) =>
    part.isReference ? createTemplate(part.text, language) : part.text,
  );
}

function failing(message: string): CompiledCommand {
  return {
    programs: [],
    fill() {
      throw new AppError('INVALID', message);
    },
  };
}

/** @param isUnquoted set for a rule type's parameter, in which a pack may keep parts of the command */
function compiled(
  words: readonly Word[],
  isUnquoted?: (reference: string) => boolean,
): CompiledCommand {
  return {
    programs: words.flat().flatMap((part) => (typeof part === 'string' ? [] : part.programs)),
    fill(around) {
      const all = words.map((word) => word.map((part) => fillPart(part, around)));
      const missing = all.flat().find((part) => part instanceof Missing);
      if (missing !== undefined) return missing;
      const filled = all as FilledPart[][];
      if (isUnquoted === undefined) return joinArguments(filled);
      return joinArguments(filled.flatMap((parts, at) => withFragments(parts, at, isUnquoted)));
    },
  };
}

function fillPart(part: string | Template, around: EvaluationContext): FilledPart | Missing {
  if (typeof part === 'string') return { text: part };
  const text = part.fill(around);
  if (typeof text === 'string') return { text, reference: part.text };
  if (!['item', 'parameters'].includes(rootOf(part.text))) return text;
  throw new AppError('INVALID', `${part.text} in a command: ${text.reason}`);
}

/**
 * A parameter that is a whole word can be a part of the command itself: a script, or without quotes
 * the program with its arguments, several options, or nothing.
 */
function withFragments(
  parts: readonly FilledPart[],
  position: number,
  isUnquoted: (reference: string) => boolean,
): (readonly FilledPart[])[] {
  const [{ text, reference = '' } = { text: '' }, other] = parts;
  if (other !== undefined || rootOf(reference) !== 'parameters') return [parts];
  const isFragment = isUnquoted(reference) && (position === 0 || /^\s*(?:-|$)/.test(text));
  if (!isFragment) return [[{ text }]];
  const words = text.trim() === '' ? [] : splitArguments(text);
  if (typeof words === 'string') throw new AppError('INVALID', `${reference}: ${words}`);
  return words.map((word) => [{ text: word }]);
}
