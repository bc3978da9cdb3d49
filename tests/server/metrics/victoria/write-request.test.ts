import * as fc from 'fast-check';
import { uncompress } from 'snappyjs';
import { expect, test } from 'vitest';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { METRIC, WriteRequest } from '@/server/metrics/victoria/write-request';
import '../../../support/seed';

test('a request has the bytes that the Protocol Buffers library writes', async () => {
  const sample = fc.record({
    name: fc.stringMatching(/^(\w{16}|\w{17}|\w{64}|\w{1,64})$/),
    atMs: fc.oneof(fc.maxSafeNat(), fc.constantFrom(0, 127, 128, 1_798_990_999_763)),
    value: fc.double({ min: -1e300, max: 1e300, noNaN: true }),
  });
  const request = new WriteRequest();
  await fc.assert(
    fc.property(fc.array(sample, { minLength: 1 }), (samples) => {
      for (const { name, atMs, value } of samples) request.add(Buffer.from(name), atMs, value);
      const series = samples.map(({ name, atMs, value }) => ({
        labels: Object.entries({ __name__: METRIC, series: name }),
        ...{ times: [atMs], values: [value] },
      }));
      expect(uncompress(request.finish())).toEqual(uncompress(packWriteRequest(series)));
    }),
  );
});
