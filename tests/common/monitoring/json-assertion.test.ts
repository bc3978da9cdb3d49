import { expect, test } from 'vitest';
import { jsonProblem, parseJsonAssertion } from '@/common/monitoring/json-assertion';

const BODY = JSON.stringify({ status: 'DOWN', healthy: false, errors: 0, token: 'YQ==' });

test.each([
  ['status!==DOWN', false],
  ["status != 'DOWN'", false],
  ['status!=DOWN ', false],
  ['healthy', false],
  ["status === 'DOWN'", true],
  ['status!="a && b"', true],
  ['token=YQ==', true],
  ['errors', true],
])('%s holds: %s', (text, holds) => {
  expect(jsonProblem(BODY, [parseJsonAssertion(text)]) === undefined).toBe(holds);
});

test.each(['status!=DOWN && errors<1', 'status!=DOWN,db!=DOWN', 'errors< ', 'status!='])(
  '%s is rejected',
  (text) => {
    expect(() => parseJsonAssertion(text)).toThrow(/^expected (an assertion|one comparison)/);
  },
);
