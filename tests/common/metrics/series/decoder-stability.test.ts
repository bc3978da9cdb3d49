import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { messageOf } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import { decodeChunk, encodeChunk, withChecksum } from '@/common/metrics/series/chunk-codec';

/** Recorded by running this test with the codec of release 0.3.0. */
const RELEASED_DIGEST = 'c3f15929809d5261fe8674459f37465835d5ab8f0285676c62575b94b1db2394';

test('intact and damaged chunks yield the bytes, samples and errors of release 0.3.0', () => {
  const random = seededRandom(1);
  const below = (limit: number): number => Math.floor(random.next() * limit);
  const digest = createHash('sha256');
  const record = (bytes: Uint8Array): void => {
    try {
      const { times, values } = decodeChunk(bytes);
      digest.update(times).update(values);
    } catch (error) {
      digest.update(messageOf(error));
    }
  };
  for (let run = 0; run < 3_000; run++) {
    const length = 1 + below(400);
    const jitterMs = below(3) * below(50);
    const times = Float64Array.from({ length }, (_, at) => 1.7e12 + at * 10_000 + below(jitterMs));
    const bytes = encodeChunk({ times, values: randomValues(length, below) });
    digest.update(bytes);
    record(bytes);
    // A valid checksum lets the damage reach the decoder.
    const body = bytes.subarray(0, -4);
    record(withChecksum(body.subarray(0, below(body.length))));
    record(withChecksum(body.subarray(0, -1)));
    record(withChecksum(Uint8Array.of(...body, 0)));
    (body[below(body.length)] as number) ^= 1 << below(8);
    record(bytes);
    record(withChecksum(body));
    const start = below(body.length);
    record(withChecksum(body.fill(0, start, start + 4)));
  }
  expect(digest.digest('hex')).toBe(RELEASED_DIGEST);
});

/** Noise, a walk or a counter, with even or long-tailed residuals of any width. */
function randomValues(length: number, below: (limit: number) => number): Float64Array {
  const spread = 1 + below(Number(1n << BigInt(below(42))));
  const [order, tail] = [below(3), below(2) * 200];
  const divisor = [1, 1, 100, 1_000, 3][below(5)] as number;
  let [step, level] = [0, 0];
  return Float64Array.from({ length }, () => {
    const residual = Math.round((below(spread) - spread / 2) / (1 + below(tail)));
    step = residual + (order === 2 ? step : 0);
    level = step + (order === 0 ? 0 : level);
    return level / divisor;
  });
}
