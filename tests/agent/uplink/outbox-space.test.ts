import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { floorBytes } from '@/agent/uplink/outbox/disk-floor';
import { upTo } from '../../support/up-to';
import { drain, FIRST, OutboxRig, samplesIn, started } from './outbox-rig';

const MEBIBYTE = 1_048_576;
let rig: OutboxRig;

beforeEach(() => {
  rig = new OutboxRig();
});

afterEach(() => rig.end());

test.each([
  [64 * MEBIBYTE, 16 * MEBIBYTE],
  [1_000 * MEBIBYTE, 50 * MEBIBYTE],
  [1_000_000 * MEBIBYTE, 512 * MEBIBYTE],
])('on a disk of %i bytes at least %i stay free', (totalBytes, expected) => {
  expect(floorBytes({ totalBytes, freeBytes: 0 })).toBe(expected);
});

describe('low disk space', () => {
  const makeShort = (bytes: number) => {
    rig.freeBytes = floorBytes(rig) - bytes;
  };

  test('drops and counts the oldest samples, keeps events and logs once', () => {
    const outbox = rig.open(FIRST, { segmentBytes: 1_000 });
    rig.fill(outbox, 50, (sequence) => rig.report(sequence, 10, sequence % 10 ? [] : [started]));
    const segments = rig.segmentFiles().length;
    expect(segments).toBeGreaterThan(3);
    makeShort(1);
    outbox.append(rig.report(51), []);
    outbox.append(rig.report(52), []);
    const kept = drain(outbox);
    expect(kept.flatMap(({ events }) => events)).toHaveLength(5);
    expect(samplesIn(kept) + outbox.status.droppedSamples).toBe(520);
    expect(outbox.unreportedLoss?.samples).toBe(outbox.status.droppedSamples);
    expect(outbox.status.droppedSamples).toBeGreaterThan(0);
    const warnings = rig.log.lines.filter(({ message }) => message.startsWith('disk nearly full'));
    expect(warnings).toHaveLength(1);
  });

  test('drops only enough to free space', () => {
    const outbox = rig.open(FIRST, { segmentBytes: 1_000 });
    rig.fill(outbox, 50);
    const before = rig.segmentFiles().length;
    let asked = 0;
    Object.defineProperty(rig, 'freeBytes', {
      // Space is low for the first two checks; dropping one segment frees enough.
      get: () => (++asked <= 2 ? 0 : 2 ** 40),
    });
    outbox.append(rig.report(51), []);
    expect(before - rig.segmentFiles().length).toBe(1);
  });

  test('buffers new samples in memory until space returns', () => {
    const outbox = rig.open(FIRST);
    outbox.append(rig.report(1), []);
    const { bytes } = outbox.status;
    makeShort(1);
    for (const sequence of [2, 3, 4]) outbox.append(rig.report(sequence), []);
    outbox.append(rig.report(5, 0, [started]), []);
    rig.freeBytes = 2 ** 40;
    outbox.append(rig.report(6), []);
    const killed = rig.open('epoch00000000009');
    expect(killed.status.bytes).toBeGreaterThan(bytes);
    expect(
      drain(killed)
        .map(({ sequence }) => sequence)
        .sort(),
    ).toEqual(upTo(6));
    expect(outbox.unreportedLoss).toBeNull();
    expect(rig.log.lines.map(({ message }) => message)).toContain('disk space recovered');
  });

  test('keeps memory within the limit by dropping the oldest samples', () => {
    const outbox = rig.open(FIRST, { memoryBytes: 4_000 });
    makeShort(1);
    rig.fill(outbox, 100);
    expect(outbox.status.bytes).toBeLessThan(5_000);
    const kept = drain(outbox);
    expect(kept.at(-1)?.sequence).toBe(100);
    expect(samplesIn(kept) + outbox.status.droppedSamples).toBe(1_000);
  });

  test('is not assumed if free space cannot be read', () => {
    Object.defineProperty(rig, 'freeBytes', {
      get() {
        throw new Error('no such file system');
      },
    });
    const outbox = rig.open(FIRST);
    rig.fill(outbox, 10);
    expect(rig.segmentFiles()).toHaveLength(1);
    expect(outbox.status.reports).toBe(10);
  });
});

test.each(['events', 'checkEvents', 'groupChanges', 'memberChanges', 'ruleEvents'])(
  'on a nearly full disk, a report with %s is written, and one with only samples is not',
  (section) => {
    const outbox = rig.open(FIRST);
    rig.freeBytes = floorBytes(rig) - 1;
    outbox.append(rig.report(1), []);
    expect(existsSync(rig.path(FIRST))).toBe(false);
    outbox.append({ ...rig.report(2), [section]: [started] }, []);
    expect(rig.segmentFiles()).toHaveLength(1);
  },
);
