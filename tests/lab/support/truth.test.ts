import { expect, test } from 'vitest';
import { Truth } from './truth';

test('the delay until a change is shown is measured per observer', () => {
  const truth = new Truth();
  truth.change('a', 'up', 0);
  truth.see('API', 'a', 'live', 100);
  truth.change('a', 'gone', 1_000);
  truth.see('API', 'a', 'live', 2_000);
  truth.see('API', 'a', 'down', 4_000);
  truth.see('page', 'a', 'down', 5_000);
  const gone = truth.delays.filter(({ condition }) => condition === 'gone');
  expect(gone.map(({ by, ms }) => [by, ms])).toEqual([
    ['API', 3_000],
    ['page', 4_000],
  ]);
  expect(truth.lies).toEqual([]);
});

test('a change that is never shown counts for as long as it lasted', () => {
  const truth = new Truth();
  truth.change('a', 'gone', 0);
  truth.see('API', 'a', 'live', 1_000);
  truth.change('a', 'up', 30_000);
  truth.see('API', 'a', 'live', 30_500);
  expect(truth.delays).toMatchObject([
    { condition: 'gone', ms: 30_000 },
    { condition: 'up', ms: 500 },
  ]);
});

test('a correct status that turns wrong counts as false until it is corrected or the run ends', () => {
  const truth = new Truth();
  truth.change('a', 'up', 0);
  truth.see('API', 'a', 'live', 100);
  truth.see('API', 'a', 'down', 5_000);
  truth.see('API', 'a', 'down', 6_000);
  truth.see('API', 'a', 'live', 8_000);
  truth.see('API', 'a', 'stale', 9_000);
  truth.close(10_000);
  expect(truth.lies.map(({ shown, ms }) => [shown, ms])).toEqual([
    ['down', 3_000],
    ['stale', 1_000],
  ]);
});

test('a node reachable only by peers may be shown only as live or unreporting', () => {
  const truth = new Truth();
  truth.change('a', 'unheard', 0);
  truth.see('API', 'a', 'live', 1_000);
  truth.see('API', 'a', 'unreporting', 2_000);
  expect(truth.lies).toEqual([]);
  truth.see('API', 'a', 'down', 3_000);
  truth.close(4_000);
  expect(truth.lies).toMatchObject([{ shown: 'down', condition: 'unheard' }]);
});

test('a recovering node may be shown as down only until it reaches the server', () => {
  const truth = new Truth();
  truth.change('a', 'returning', 0);
  truth.see('API', 'a', 'live', 500);
  truth.see('API', 'a', 'down', 1_000);
  truth.change('a', 'up', 2_000);
  truth.see('API', 'a', 'down', 2_500);
  truth.see('API', 'a', 'live', 3_000);
  expect(truth.lies).toEqual([]);
  expect(truth.delays.at(-1)).toMatchObject({ condition: 'up', ms: 1_000 });
});
