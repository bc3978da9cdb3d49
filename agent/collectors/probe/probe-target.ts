import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import { redactCredentials } from '@/common/base/redact';
import { splitTarget, unknownOption } from '@/common/base/target-line';

/** One line of a list of targets, such as `https://shop/health expect=200 contains="all is well"`. */
export interface ProbeTarget {
  /** Its name in series and checks. */
  readonly name: string;
  /** The first word. */
  readonly target: string;
  option(name: string): string | undefined;
  /** All values of a repeatable option. */
  values(name: string): readonly string[];
  /** @throws {Error} unless it is a duration between `min` and `max` */
  durationMs(name: string, bounds: DurationBounds): number;
  /** An error that includes the target's location. */
  fault(sentence: string): Error;
}

export interface DurationBounds {
  readonly defaultMs: number;
  readonly maxMs: number;
}

export interface TargetForm {
  /** The parameter name, such as `http.targets`. */
  readonly parameter: string;
  /** Allowed options besides `name`. */
  readonly options: readonly string[];
  readonly repeatable?: readonly string[];
  /** A target's default name. */
  readonly nameOf: (target: string) => string;
}

/** More targets should be spread over several hosts. */
export const TARGETS_MAX = 60;
const NAME_LENGTH_MAX = 120;

/** @throws {Error} with the parameter, the target and the expected format */
export function readTargets(texts: readonly string[], form: TargetForm): ProbeTarget[] {
  if (texts.length > TARGETS_MAX) {
    throw new Error(`The parameter ${form.parameter} has more than ${TARGETS_MAX} targets.`);
  }
  const names = new Set<string>();
  return texts.map((text, index) => {
    const target = readTarget(text, index, form);
    if (names.has(target.name)) {
      throw target.fault(
        `duplicate target name ${redactCredentials(target.name)}: set name=… on one of them`,
      );
    }
    names.add(target.name);
    return target;
  });
}

export class TargetError extends Error {
  /** The message without the location. */
  readonly problem: string;

  constructor(location: string, problem: string) {
    super(`${location}: ${problem}.`);
    this.problem = problem;
  }
}

function readTarget(text: string, index: number, form: TargetForm): ProbeTarget {
  const [target = '', ...words] = splitTarget(text);
  // Options and the query string may contain credentials.
  const shown = redactCredentials(target).replace(/\?.*/s, '');
  const fault = (problem: string) =>
    new TargetError(`The parameter ${form.parameter}, target ${index + 1} (${shown})`, problem);
  if (target === '') throw fault('it is empty');
  const options = optionsOf(words, form, fault);
  const values = (name: string) => options.get(name) ?? [];
  const option = (name: string) => values(name)[0];
  return {
    name: (option('name') ?? form.nameOf(target)).slice(0, NAME_LENGTH_MAX),
    target,
    option,
    values,
    fault,
    durationMs: (name, bounds) => durationIn(name, option(name), bounds, fault),
  };
}

function optionsOf(
  words: readonly string[],
  form: TargetForm,
  fault: ProbeTarget['fault'],
): Map<string, string[]> {
  const unknown = unknownOption(words, ['name', ...form.options]);
  if (unknown !== undefined) throw fault(unknown);
  const options = new Map<string, string[]>();
  for (const word of words) {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/s.exec(word) ?? [];
    if (options.has(name) && !form.repeatable?.includes(name))
      throw fault(`duplicate option ${name}=`);
    if (value === '') throw fault(`${name}= needs a value`);
    options.set(name, [...(options.get(name) ?? []), value]);
  }
  return options;
}

function durationIn(
  name: string,
  text: string | undefined,
  { defaultMs, maxMs }: DurationBounds,
  fault: ProbeTarget['fault'],
): number {
  if (text === undefined) return defaultMs;
  const ms = parseDuration(text);
  if (ms !== undefined && ms > 0 && ms <= maxMs) return ms;
  throw fault(`${name}=${text}: expected ${DURATION_FORM}, at most ${maxMs / 1_000}s`);
}
