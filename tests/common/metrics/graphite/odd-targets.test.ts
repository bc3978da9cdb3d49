import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import { renderTargets } from '@/common/metrics/graphite/render';
import { toJson } from '@/common/metrics/graphite/render-formats';
import { mutated } from '../../../support/mutate';

const SEED = 20_261_224;

test(`a mutated target is evaluated or rejected without a crash (seed ${SEED})`, async () => {
  const { answers } = JSON.parse(
    readFileSync('tests/fixtures/graphite/render-1.1.8.json', 'utf8'),
  ) as { readonly answers: readonly { readonly target: string }[] };
  const targets = answers.map(({ target }) => new TextEncoder().encode(target));
  const random = seededRandom(SEED);
  const pick = () => targets[Math.floor(random.next() * targets.length)] ?? new Uint8Array(1);
  const counts = { answered: 0, refused: 0 };
  for (let round = 0; round < 4_000; round++) {
    const target = new TextDecoder().decode(mutated(pick(), pick(), random));
    const range = { fromSeconds: 1_000_000_000, untilSeconds: 1_000_000_600 };
    try {
      const found = await renderTargets([target], range, async (pattern, { fromSeconds }) =>
        ['web.cpu', 'db.cpu'].map((name, index) => ({
          name,
          pathExpression: pattern,
          tags: { name },
          startSeconds: fromSeconds,
          stepSeconds: index === 0 ? 10 : 60,
          values: [1, null, 3, 0, -5, null, 7],
          consolidateBy: 'average',
        })),
      );
      JSON.stringify(toJson(found, { hasGaps: true }));
      counts.answered += 1;
    } catch (error) {
      if (!AppError.is(error) || error.code !== 'INVALID')
        throw new Error(target, { cause: error });
      counts.refused += 1;
    }
  }
  expect(Math.min(counts.answered, counts.refused)).toBeGreaterThan(500);
});
