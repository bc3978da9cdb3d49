import superjson from 'superjson';
import { expect, test } from 'vitest';
import { transformer } from '@/server/platform/trpc/transformer';

test.each([
  [1.5],
  [null],
  ['text'],
  [undefined],
  [Number.NaN],
  [-0],
  [2n],
  [new Date(0)],
  [new Set([1])],
])('a response with deeply nested %s reaches the client unchanged', (value) => {
  const answer = { series: [{ values: [1, value], value }] };
  expect(superjson.parse(JSON.stringify(transformer.serialize(answer)))).toStrictEqual(answer);
});
