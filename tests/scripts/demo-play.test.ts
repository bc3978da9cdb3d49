import { beforeEach, expect, test } from 'vitest';
import { INCIDENTS } from '../../scripts/lib/demo/demo-incidents.mjs';
import { DEMO_ZONES, demoNames } from '../../scripts/lib/demo/demo-names.mjs';
import { DemoPlay, type Happening, INCIDENT_MS } from '../../scripts/lib/demo/demo-play.mjs';
import { FakeClock } from '../support/fake-clock';

type Shown = { isPlaying: boolean; happening: Happening[] };

let clock: FakeClock;
let happened: string[];
let shown: Shown[];
beforeEach(() => {
  clock = new FakeClock();
  happened = [];
  shown = [];
});

function agentsOf(count: number) {
  return demoNames(count).map(({ name }) => {
    const note = (what: string) => () => void happened.push(`${name} ${what}`);
    return {
      ...{ name, nodeId: `id of ${name}` },
      ...{ kill: note('kill'), start: note('start'), leave: async () => note('leave')() },
      ...{ pause: note('pause'), resume: note('resume'), cut: note('cut'), mend: note('mend') },
      strain: note('strain'),
    };
  });
}

function play(count: number) {
  const after = (delayMs: number, act: () => void) => clock.after(delayMs, act);
  const demo = new DemoPlay(agentsOf(count), {
    log: () => undefined,
    after,
    show: (told: Shown) => void shown.push(told),
  });
  expect(shown).toEqual([{ isPlaying: false, happening: [] }]);
  demo.play(true);
  return demo;
}

const whom = (said: readonly string[]) => said.map((one) => one.split(' ')[0]);
const what = (said: readonly string[]) => said.map((one) => one.split(' ')[1]);

test('demo agents have unique names and shared zones', () => {
  for (const count of [2, 25, 100]) {
    expect(new Set(demoNames(count).map(({ name }) => name)).size).toBe(count);
  }
  const zones = demoNames(25).map(({ zone }) => zone);
  for (const zone of new Set(zones)) {
    expect(zones.filter((one) => one === zone).length).toBeGreaterThan(3);
    expect(DEMO_ZONES.map(({ name }) => name)).toContain(zone);
  }
});

test('incidents occur once a minute, do not overlap and rotate through the agents', async () => {
  play(25);
  const rounds = 25 * INCIDENTS.length;
  await clock.advance(INCIDENT_MS / 2 + rounds * INCIDENT_MS - 1);
  // A CPU load incident is left to finish on its own.
  const others = happened.filter((one) => !one.endsWith(' strain'));
  const begun = others.filter((_, index) => index % 2 === 0);
  const ended = others.filter((_, index) => index % 2 === 1);
  expect(whom(ended)).toEqual(whom(begun));
  expect(new Set(whom(begun)).size).toBe(25);
  expect(new Set(what(begun))).toEqual(new Set(['kill', 'pause', 'cut', 'leave']));
  expect(happened.length - others.length).toBe(25);
  expect(INCIDENTS.every(({ endsMs }) => endsMs < INCIDENT_MS)).toBe(true);
});

test('an active incident is reported with its agent', async () => {
  play(3);
  await clock.advance(INCIDENT_MS / 2);
  const [victim] = whom(happened);
  expect(shown.at(-1)?.happening).toMatchObject([{ nodeId: `id of ${victim}`, name: victim }]);
  await clock.advance(INCIDENT_MS - 1);
  expect(shown.at(-1)?.happening).toEqual([]);
});

test('a requested incident starts immediately on an unaffected agent', async () => {
  const demo = play(3);
  for (const _ of [1, 2, 3, 4]) demo.cause('kill');
  expect(what(happened)).toEqual(['kill', 'kill', 'kill']);
  expect(new Set(whom(happened)).size).toBe(3);
  await clock.advance(INCIDENT_MS / 2 - 1);
  expect(what(happened.slice(3))).toEqual(['start', 'start', 'start']);
});

test('pausing lets active incidents finish and starts no new ones', async () => {
  const demo = play(3);
  await clock.advance(INCIDENT_MS / 2);
  demo.play(false);
  await clock.advance(5 * INCIDENT_MS);
  expect(what(happened)).toEqual(['kill', 'start']);
  expect(shown.at(-1)).toEqual({ isPlaying: false, happening: [] });
  demo.play(true);
  await clock.advance(INCIDENT_MS);
  expect(happened.length).toBeGreaterThan(2);
});

test('stopping cancels all scheduled incidents', async () => {
  const demo = play(3);
  await clock.advance(2 * INCIDENT_MS);
  const before = happened.length;
  demo.stop();
  await clock.advance(10 * INCIDENT_MS);
  expect([happened.length, clock.pendingTimers]).toEqual([before, 0]);
});
