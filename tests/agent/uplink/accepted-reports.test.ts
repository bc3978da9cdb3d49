import { expect, test } from 'vitest';
import { AcceptedReports } from '@/agent/uplink/accepted-reports';

test('nothing is missing if the server has all accepted reports', () => {
  const taken = new AcceptedReports();
  for (const sequence of [1, 2, 3, 5]) taken.note(sequence);
  expect(taken.takeMissing([{ first: 1, last: 5 }])).toBe(0);
  taken.note(6);
  expect(taken.takeMissing([{ first: 1, last: 6 }])).toBe(0);
});

test('reports lost by the server are counted once each', () => {
  const taken = new AcceptedReports();
  for (let sequence = 1; sequence <= 10; sequence++) taken.note(sequence);
  expect(taken.takeMissing([{ first: 1, last: 10 }])).toBe(0);
  for (let sequence = 11; sequence <= 20; sequence++) taken.note(sequence);
  // The server was restored to seven reports; one more has arrived since.
  expect(taken.takeMissing([{ first: 1, last: 7 }])).toBe(13);
  expect(taken.takeMissing([{ first: 1, last: 7 }])).toBe(0);
  taken.note(21);
  expect(
    taken.takeMissing([
      { first: 1, last: 7 },
      { first: 21, last: 21 },
    ]),
  ).toBe(0);
  expect(taken.takeMissing([{ first: 3, last: 5 }])).toBe(5);
});

test('a server that does not know the epoch has lost all its reports', () => {
  const taken = new AcceptedReports();
  taken.note(1);
  taken.note(2);
  expect(taken.takeMissing([])).toBe(2);
});
