import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { openSteadyTime } from '@/agent/collectors/steady-time';
import { followClockStep } from '@/packs/docker/clock-step';
import { isLooping } from '@/packs/docker/restart-loop';
import kernelLimits from '@/packs/linux/collectors/kernel_limits';
import reboot from '@/packs/linux/collectors/reboot';
import { crashLoops } from '@/packs/linux/systemd/crash-loops';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { hostWith } from '../../support/recorded-host';

const MINUTE_MS = 60_000;
let directory: string;
let clock: FakeClock;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-steady-time-'));
  clock = new FakeClock();
});
afterEach(() => rmSync(directory, { recursive: true }));

function startAgent(bootId = 'first', bootedMs = 0) {
  const memory = new CollectorMemory({ clock, log: new QuietLog(), path: join(directory, 'm') });
  const times = { wallMs: () => clock.wallMs(), sinceBootMs: () => clock.nowMs() - bootedMs };
  const steadyMs = openSteadyTime(times, bootId, memory);
  const contextOf = (files = {}, facts = {}) => ({
    memory,
    host: { ...hostWith(files, facts), ...times, steadyMs },
  });
  return { memory, steadyMs, contextOf };
}

describe.each([120, -120, 20, -20, 500_000])('a clock step of %i minutes', (minutes) => {
  const stepMs = minutes * MINUTE_MS;

  test('keeps an OOM kill for 30 minutes, also across a restart of the agent', async () => {
    let agent = startAgent();
    const killsAfter = async (passedMinutes: number, total = 1) => {
      await clock.advance(passedMinutes * MINUTE_MS);
      const context = agent.contextOf({ '/proc/vmstat': `oom_kill ${total}\n` });
      return (await kernelLimits.collect(context)).data.recent_oom_kills;
    };
    expect([await killsAfter(0, 0), await killsAfter(1)]).toEqual([0, 1]);
    clock.jumpWall(stepMs);
    expect(await killsAfter(1)).toBe(1);
    agent.memory.stop();
    clock.jumpWall(stepMs);
    agent = startAgent();
    expect([await killsAfter(14), await killsAfter(14), await killsAfter(2)]).toEqual([1, 1, 0]);
  });

  test('neither hides a restart loop nor invents one', async () => {
    const loopsAfter = async (gapMinutes: number, name: string) => {
      const context = startAgent().contextOf();
      context.host.run = async () => ({ is: 'ended', code: 0, stdout: '', stderr: '' });
      let problems = [];
      for (let count = 0; count <= 3; count++) {
        const properties = { NRestarts: String(count), Result: 'success' };
        problems = await crashLoops(context, [
          { name, state: 'active', unchangedMs: 0, properties },
        ]);
        await clock.advance(gapMinutes * MINUTE_MS);
        if (count === 2) clock.jumpWall(stepMs);
      }
      return problems.some(({ cause }) => cause !== undefined);
    };
    expect([await loopsAfter(2, 'a.service'), await loopsAfter(12, 'b.service')]).toEqual([
      true,
      false,
    ]);
  });

  test.each([true, false])('does not change that a kernel is new: %s', async (isNew) => {
    const agent = startAgent();
    await clock.advance(10 * MINUTE_MS);
    const path = '/lib/modules/6.2.0/modules.dep';
    const modified = { [path]: clock.wallMs() - (isNew ? 5 : 15) * MINUTE_MS };
    const count = async () => {
      const files = {
        [path]: '',
        '/proc/sys/kernel/random/boot_id': 'first\n',
        '/proc/stat': `btime ${Math.floor((clock.wallMs() - clock.nowMs()) / 1_000)}\n`,
      };
      return (await reboot.collect(agent.contextOf(files, { modified }))).data.reasons.length;
    };
    expect(await count()).toBe(Number(isNew));
    clock.jumpWall(stepMs);
    expect(await count()).toBe(Number(isNew));
  });

  test("keeps the length of a container's restart loop", () => {
    const nowMs = clock.wallMs();
    const record = { crashes: [{ atMs: nowMs - 10_000 }, { atMs: nowMs - 20_000 }] };
    followClockStep({ sinceMs: 0, records: { a: record } }, stepMs);
    const [last, before] = record.crashes.map(({ atMs }) => atMs);
    expect(isLooping(last, before, nowMs + stepMs)).toBe(true);
    expect(isLooping(last, before, nowMs + stepMs + 15 * MINUTE_MS)).toBe(false);
  });
});

test.each([
  [0, 5],
  [-500_000, 0],
])('a reboot with the clock off by %i minutes counts as %i minutes', async (offset, expected) => {
  const agent = startAgent();
  clock.jumpWall(120 * MINUTE_MS);
  const beforeMs = agent.steadyMs();
  agent.memory.stop();
  await clock.advance(5 * MINUTE_MS);
  clock.jumpWall(offset * MINUTE_MS);
  expect(startAgent('second', clock.nowMs()).steadyMs() - beforeMs).toBe(expected * MINUTE_MS);
});
