import { Dict, type HashKey, isList, Numeral, type Value } from './values';

/**
 * Gives the numbers of a value from a YAML file their typed text.
 * @param spellings the same value from `spellingsOf`
 */
export function withNumerals(value: Value, spellings: unknown): Value {
  if (spellings === undefined) return value;
  if (typeof spellings === 'string') return numeralOf(value, spellings);
  if (isList(value)) return value.map((each, at) => withNumerals(each, Object(spellings)[at]));
  if (!(value instanceof Dict)) return value;
  const entries = [...value.entries].map(([hash, [key, each]]): [HashKey, [Value, Value]] => [
    hash,
    [key, withNumerals(each, Object(spellings)[String(key)])],
  ]);
  return new Dict(new Map(entries));
}

function numeralOf(value: Value, text: string): Value {
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  return isNumber ? new Numeral(Number(value), text) : value;
}
