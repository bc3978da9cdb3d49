import * as fc from 'fast-check';
import { compress } from 'snappyjs';
import { expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { readWriteRequest } from '@/server/metrics/prometheus/write-request';
import { writtenSeries } from './written-series';

const series = fc.record({
  labels: fc.array(fc.tuple(fc.string({ unit: 'grapheme' }), fc.string()), { maxLength: 5 }),
  samples: fc.array(fc.tuple(fc.nat(2 ** 45), fc.double()), { maxLength: 5 }),
});

test('a write request round-trips', async () => {
  await fc.assert(
    fc.property(fc.array(series, { maxLength: 5 }), (drafts) => {
      const sent = drafts.map(({ labels, samples }) => ({
        labels,
        times: samples.map(([atMs]) => atMs),
        values: samples.map(([, value]) => value),
      }));
      expect(writtenSeries(packWriteRequest(sent))).toEqual(sent);
    }),
  );
});

test('labels interleaved with a sample are parsed but yield no series cache key', () => {
  const label = (name: number) => [0x0a, 6, 0x0a, 1, name, 0x12, 1, 0x78];
  const message = [...label(0x61), ...[0x12, 2, 0x10, 7], ...label(0x62)];
  const batch = readWriteRequest(compress(Uint8Array.of(0x0a, message.length, ...message)));
  expect(Object.fromEntries(batch.labelsAt(0))).toEqual({ a: 'x', b: 'x' });
  expect([batch.times, batch.labelBytesAt(0)]).toEqual([[7], undefined]);
});

test('arbitrary input is either parsed or rejected with a readable error', async () => {
  const good = packWriteRequest([{ labels: [['__name__', 'up']], times: [1], values: [1] }]);
  const bent = fc.tuple(fc.nat(good.length - 1), fc.nat(255)).map(([at, byte]) => {
    const bytes = good.slice();
    bytes[at] = byte;
    return bytes;
  });
  const packed = fc.uint8Array({ maxLength: 200 }).map((bytes) => compress(bytes));
  await fc.assert(
    fc.property(fc.oneof(bent, packed, fc.uint8Array()), (body) => {
      try {
        writtenSeries(body);
      } catch (error) {
        expect(AppError.is(error) && error.code).toBe('INVALID');
      }
    }),
  );
});

test('a small body that claims to be huge is not unpacked', () => {
  const bomb = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0x07, 0x00, 0x00);
  expect(() => readWriteRequest(bomb)).toThrow(/uncompressed length of 2147483647 is too big/);
  const empty = new Uint8Array(400_000).map((_, index) => (index % 2 === 0 ? 0x0a : 0));
  expect(() => readWriteRequest(compress(empty))).toThrow(/at most 100000 series/);
});

test('cyclic or out-of-bounds lengths fail immediately', () => {
  const circle = Uint8Array.of(5, 0xfc, 0xfa, 0xff, 0xff, 0xff, 0, 0, 0, 0);
  expect(() => readWriteRequest(circle)).toThrow(/not compressed with snappy: it is truncated/);
  const copies = new Uint8Array(3_000_003).fill(0xfe);
  copies.set([1, 0, 65]);
  for (let at = 3; at < copies.length; at += 3) copies.set([1, 0], at + 1);
  expect(() => readWriteRequest(copies)).toThrow(/the decompressed size is 64000001 bytes/);
});
