import { expect, test } from 'vitest';
import { definitionOf, parameterMismatch } from '@/common/base/parameter';

test.each([
  [{ type: 'int' }, 1, undefined],
  [{ type: 'int' }, 1.5, 'an integer'],
  [{ type: 'int' }, Number.MAX_VALUE, 'an integer'],
  [{ type: 'int', min: 1 }, 0, 'an integer of at least 1'],
  [{ type: 'float', max: 100 }, 100.5, 'a number of at most 100'],
  [{ type: 'float' }, Number.NaN, 'a number'],
  [{ type: 'bool' }, 'true', 'true or false'],
  [{ type: 'string', choices: ['a', 'b'] }, 'c', 'one of a, b'],
  [{ type: 'string' }, 'x'.repeat(4_097), 'a string (quoted if it looks like another type)'],
  [{ type: 'strings' }, ['a'], undefined],
  [{ type: 'strings' }, ['a', 1], 'a list of strings'],
  [{ type: 'strings' }, 'a', 'a list of strings'],
] as const)('for %j, validating %j returns %j', (definition, value, expected) => {
  expect(parameterMismatch(definition, value)).toBe(expected);
});

test('an original-format value becomes a definition, with its comment as help', () => {
  expect(definitionOf(10, 'Too many.')).toEqual({ type: 'float', default: 10, help: 'Too many.' });
  expect(definitionOf(true, '')?.help).toBe('Not documented.');
  expect(definitionOf({ a: 1 }, 'x')).toBeUndefined();
});
