import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { QueryError } from '@/common/metrics/graphite/query-error';
import { QueryEvaluation } from '@/common/metrics/promql/evaluate-query';
import { matcherOf } from '@/common/metrics/promql/matcher';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import { mutated } from '../../../support/mutate';

const SEED = 20_261_224;

const samples = {
  times: Float64Array.of(1_000, 2_000, 3_500, 4_000),
  values: Float64Array.of(1, 5, 2, Number.NaN),
};

test(`a mutated query is evaluated or rejected without a crash (seed ${SEED})`, async () => {
  const { answers } = JSON.parse(
    readFileSync('tests/fixtures/prometheus/query-range-2.42.json', 'utf8'),
  ) as { readonly answers: readonly { readonly query: string }[] };
  const queries = answers.map(({ query }) => new TextEncoder().encode(query));
  const random = seededRandom(SEED);
  const pick = () => queries[Math.floor(random.next() * queries.length)] ?? new Uint8Array(1);
  const counts = { answered: 0, refused: 0 };
  for (let round = 0; round < 4_000; round++) {
    const query = new TextDecoder().decode(mutated(pick(), pick(), random));
    const evaluation = new QueryEvaluation(
      async (matchers) => {
        const tests = matchers.map(matcherOf);
        return ['web', 'db']
          .map((node) => ({ labels: { __name__: 'load', node }, samples }))
          .filter(({ labels }) => tests.every((matches) => matches(labels)));
      },
      { startMs: 1_500, stepMs: 1_000, count: 4 },
    );
    try {
      await evaluation.evaluate(parseQuery(query));
      counts.answered += 1;
    } catch (error) {
      if (!(error instanceof QueryError)) throw new Error(query, { cause: error });
      counts.refused += 1;
    }
  }
  expect(Math.min(counts.answered, counts.refused)).toBeGreaterThan(500);
});

test.each([
  ['sum by ("node") (load)', ['web', 'db']],
  ["sum without ('node') (load)", [undefined]],
  ['load + on (`node`) load', ['web', 'db']],
  ['clamp(load, 1, 1)', ['web', 'db']],
  ['clamp(load, 2, 1)', []],
])('%s returns series of the nodes %j', async (query, nodes) => {
  const evaluation = new QueryEvaluation(
    async () => ['web', 'db'].map((node) => ({ labels: { __name__: 'load', node }, samples })),
    { startMs: 1_500, stepMs: 1_000, count: 1 },
  );
  expect(await evaluation.evaluate(parseQuery(query))).toMatchObject({
    series: nodes.map((node) => ({ labels: node === undefined ? {} : { node } })),
  });
});
