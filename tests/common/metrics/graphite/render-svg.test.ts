import { expect, test } from 'vitest';
import { toSvg } from '@/common/metrics/graphite/render-svg';
import type { TimeSeries, Value } from '@/common/metrics/graphite/time-series';

const PICTURE = { width: 400, height: 200, title: '' };

function series(name: string, values: readonly Value[]): TimeSeries {
  const tags = { name };
  const steps = { startSeconds: 1_767_225_600, stepSeconds: 60, values };
  return { name, pathExpression: name, tags, ...steps, consolidateBy: 'average' };
}

function pathsOf(svg: string): string[] {
  return [...svg.matchAll(/<path d="([^"]*)" fill="none"/g)].map(([, path = '']) => path);
}

test('gaps are preserved, and an isolated value is a dot', () => {
  const [path = ''] = pathsOf(toSvg([series('a', [1, 2, null, 3, null])], PICTURE));
  expect(path.match(/M/g)).toHaveLength(2);
  expect(path.match(/L/g)).toHaveLength(1);
});

test('everything is within the image, whatever the values are', () => {
  const odd = [0, 0, 0, -5e12, 1e-9, 3e15, null];
  const svg = toSvg([series('a', odd), series('b', [null, null])], PICTURE);
  const numbers = pathsOf(svg).flatMap((path) => path.match(/-?\d+\.\d/g) ?? []);
  expect(numbers.length).toBeGreaterThan(0);
  for (const number of numbers.map(Number)) {
    expect(number).toBeGreaterThanOrEqual(0);
    expect(number).toBeLessThanOrEqual(400);
  }
  expect(svg).not.toMatch(/NaN|Infinity|undefined/);
});

test('names are escaped', () => {
  const svg = toSvg([series('</text><script>alert(1)</script>', [1])], {
    ...PICTURE,
    title: '"&<',
  });
  expect(svg).not.toContain('<script>');
  expect(svg).toContain('&quot;&amp;&lt;');
});

test('an empty chart shows a message', () => {
  expect(toSvg([], PICTURE)).toContain('No data');
});
