import { stripVTControlCharacters } from 'node:util';
import { parseJson } from '@/common/base/json';
import type { Field } from './heartbeat-fields';

/** A string, and the colon after a key. The closing quote is optional, so that it never backtracks. */
const JSON_STRING = /("(?:[^"\\]|\\.)*"?)(\s*:)?/gs;

/** The lines of a job's output: first decoded, because forms and JSON escape them, then as sent. */
export function outputLines(body: string, fields: readonly Field[]): string[] {
  const values = fields.filter(([, , place]) => place !== 'nested').map(([, value]) => value);
  const text = [...decodedTexts(body.trim()), ...values, body].join('\n');
  return [...new Set(stripVTControlCharacters(text).split(/[\r\n]+/))];
}

/** Unlike the fields of a body, these include lists, JSON lines and a form value without a name. */
function decodedTexts(body: string): string[] {
  if (!/^'?[{["]/.test(body))
    return /[\s=]/.test(body) ? [] : [...new URLSearchParams(body).keys()];
  return Array.from(body.matchAll(JSON_STRING), ([, literal = '', colon]) =>
    colon === undefined ? String(parseJson(literal) ?? '') : '',
  );
}
