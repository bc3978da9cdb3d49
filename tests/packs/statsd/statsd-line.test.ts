import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seriesDescription } from '@/common/base/metric';
import { CounterBucket } from '@/packs/statsd/buckets';
import { readStatsdLine } from '@/packs/statsd/statsd-line';

const plain = (name: string) => ({ name, labels: {}, path: name });

describe('parses the examples in the statsd documentation', () => {
  test.each([
    ['gorets:1|c', { name: plain('gorets'), type: 'c', values: ['1'], rate: 1 }],
    ['gorets:1|c|@0.1', { name: plain('gorets'), type: 'c', values: ['1'], rate: 0.1 }],
    ['glork:320|ms|@0.1', { name: plain('glork'), type: 'ms', values: ['320'], rate: 0.1 }],
    ['gaugor:333|g', { name: plain('gaugor'), type: 'g', values: ['333'], rate: 1 }],
    ['gaugor:-10|g', { name: plain('gaugor'), type: 'g', values: ['-10'], rate: 1 }],
    ['uniques:765|s', { name: plain('uniques'), type: 's', values: ['765'], rate: 1 }],
  ])('%s', (line, read) => {
    expect(readStatsdLine(line)).toEqual(read);
  });
});

describe('parses the examples in the DogStatsD documentation', () => {
  test.each([
    ['page.views:1|c', [], ['1'], 1],
    ['fuel.level:0.5|g', [], ['0.5'], 1],
    ['song.length:240|h|@0.5', [], ['240'], 0.5],
    ['users.uniques:1234|s', [], ['1234'], 1],
    ['users.online:1|c|#country:china', [['country', 'china']], ['1'], 1],
    ['users.online:1|c|@0.5|#country:china', [['country', 'china']], ['1'], 0.5],
    ['page.views:1:2:32|d', [], ['1', '2', '32'], 1],
    ['page.views:1|g|#env:dev|c:83c0a99c0a54c0c187f461c7980e9b57', [['env', 'dev']], ['1'], 1],
    ['page.views:15|c|#env:dev|T1656581400', [['env', 'dev']], ['15'], 1],
  ])('%s', (line, tags, values, rate) => {
    expect(readStatsdLine(line)).toMatchObject({
      name: { labels: Object.fromEntries(tags) },
      values,
      rate,
    });
  });

  test.each([
    '_e{21,36}:An exception occurred|Cannot parse CSV',
    '_sc|Redis connection|2|#env:dev',
  ])('an event or service check is not a metric: %s', (line) => {
    expect(readStatsdLine(line)).toBe('not_supported');
  });
});

test.each([
  ['no value', 'gorets'],
  ['no type', 'gorets:1'],
  ['no name', ':1|c'],
  ['no number', 'gorets:many|c'],
  ['infinite', 'gorets:Infinity|g'],
  ['beyond all sums', 'gorets:1e300|c'],
  ['hexadecimal', 'gorets:0x10|c'],
  ['a time below zero', 'glork:-5|ms'],
  ['a rate of none', 'gorets:1|c|@0'],
  ['a rate above all', 'gorets:1|c|@2'],
  ['a tag that is no key', 'gorets:1|c|#__proto__:x'],
])('%s is malformed: %s', (_, line) => {
  expect(readStatsdLine(line)).toBe('malformed');
});

test('names are sanitised as in statsd', () => {
  expect(readStatsdLine('a b/c$d..e.:1|c')).toMatchObject({ name: { name: 'a_b-cd.e' } });
});

test('tags in or after the name are sorted and included in the path', () => {
  const path = 'requests.env=prod.version=1.2';
  const labels = { env: 'prod', version: '1.2' };
  for (const line of [
    'requests:1|c|#version:1.2,env:prod',
    'requests;version=1.2;env=prod:1|c',
    'requests;env=prod:1|c|#version:1.2',
  ]) {
    expect(readStatsdLine(line)).toMatchObject({ name: { name: 'requests', path, labels } });
  }
});

test('a name of 161 characters or an eleventh tag is too long', () => {
  expect(readStatsdLine(`${'x'.repeat(160)}:1|c`)).toMatchObject({ type: 'c' });
  expect(readStatsdLine(`${'x'.repeat(161)}:1|c`)).toBe('too_long');
  const tags = Array.from({ length: 11 }, (_, index) => `t${index}:1`);
  expect(readStatsdLine(`x:1|c|#${tags.slice(1)}`)).toMatchObject({ type: 'c' });
  expect(readStatsdLine(`x:1|c|#${tags}`)).toBe('too_long');
});

const word = fc.stringMatching(/^[a-z][a-z0-9_-]{0,10}$/);

test('every valid line round-trips', async () => {
  const lines = fc.record({
    names: fc.array(word, { minLength: 1, maxLength: 5 }),
    type: fc.constantFrom('c', 'g', 'h', 'd'),
    value: fc.double({ noNaN: true, min: -1e20, max: 1e20 }),
    rate: fc.constantFrom(1, 0.5, 0.1, 0.001),
    tags: fc.dictionary(word, word, { maxKeys: 5, noNullPrototype: true }),
  });
  await fc.assert(
    fc.property(lines, ({ names, type, value, rate, tags }) => {
      const told = Object.entries(tags).map(([tag, text]) => `${tag}:${text}`);
      const line = `${names.join('.')}:${value}|${type}|@${rate}|#${told.join(',')}`;
      expect(readStatsdLine(line)).toMatchObject({
        name: { name: names.join('.'), labels: tags },
        values: [String(value)],
        type,
        rate,
      });
    }),
  );
});

test('any input is rejected or yields a series that the server accepts', async () => {
  const piece = fc.oneof(
    fc.constantFrom(':', '|', '@', '#', ',', ';', '=', '.', '1', 'c', 'ms', 'g', 's', '__proto__'),
    fc.string({ unit: 'binary', maxLength: 20 }),
  );
  const free = fc.array(piece, { maxLength: 60 }).map((pieces) => pieces.join(''));
  const tagged = fc
    .tuple(
      fc.string({ unit: 'binary', maxLength: 200 }),
      fc.string({ unit: 'binary', maxLength: 300 }),
    )
    .map(([name, tags]) => `${name}:1|c|#${tags}`);
  await fc.assert(
    fc.property(fc.oneof(free, tagged), (line) => {
      const read = readStatsdLine(Buffer.from(line).toString());
      if (typeof read === 'string') return;
      for (const { series } of new CounterBucket(read.name).flush(1)) {
        expect(seriesDescription.parse(series)).toEqual(series);
        expect(series.path).not.toMatch(/[\s|{}"]/);
      }
    }),
    { numRuns: 3_000 },
  );
});
