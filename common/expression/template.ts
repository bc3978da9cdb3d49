import type { EvaluationContext } from './frame';
import { Meter } from './limits';
import type { Language } from './parser';
import { createProgram, type Program } from './program';
import { referenceEnd } from './reference-end';
import { textOf } from './show';
import { isList, Missing, type Value } from './values';

/** A string with references, such as the group name `zone::{{configuration.zone}}`. */
export interface Template {
  readonly text: string;
  /** Its references. */
  readonly programs: readonly Program[];
  /** @returns a missing value if any reference is missing */
  fill(around: EvaluationContext): string | Missing;
}

/**
 * Compiles unquoted text. Lists render comma-separated, as detector groups require.
 * @throws {ExpressionError} for an invalid reference
 */
export function createTemplate(text: string, language: Language): Template {
  const parts = [...partsOf(text, language)];
  return {
    text,
    programs: parts.filter((part) => typeof part !== 'string'),
    fill(around) {
      const meter = new Meter();
      const pieces: string[] = [];
      for (const part of parts) {
        const value = typeof part === 'string' ? part : part.evaluate(around);
        if (value instanceof Missing) return value;
        pieces.push(written(value, meter));
      }
      return pieces.join('');
    },
  };
}

function* partsOf(text: string, language: Language): Generator<string | Program> {
  let at = 0;
  for (let start = text.indexOf('{{'); start !== -1; start = text.indexOf('{{', at)) {
    if (start > at) yield text.slice(at, start);
    const end = referenceEnd(text, start, text.length) ?? text.length;
    yield createProgram(text.slice(start, end), language);
    at = end;
  }
  if (at < text.length) yield text.slice(at);
}

function written(value: Value, meter: Meter): string {
  if (!isList(value)) return textOf(value, meter);
  return value.map((item) => textOf(item, meter)).join(',');
}
