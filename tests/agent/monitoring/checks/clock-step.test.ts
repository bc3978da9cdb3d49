import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { FakeClock } from '@/tests/support/fake-clock';
import { checkPack } from './check-file';
import { RunningChecks } from './running-checks';

const CHECKS = {
  whole: 'interval: 30s\nattempts: 1\ncritical_if: "{{collector.queue.age}} > 100"\n',
  items: `interval: 30s\nattempts: 1\nfor_each: "{{collector.queue.all}}"\ncritical_if: "{{item.age}} > 100"\n`,
  findings: `interval: 30s\nattempts: 1\nfor_each: "{{collector.queue.old}}"\ncritical_if: "True"\nwhen_missing: ok\n`,
  conditional:
    'interval: 30s\nattempts: 1\nif: "{{collector.queue.age}} > 100"\ncritical_if: "True"\n',
  forgetful: `interval: 30s\nattempts: 1\nfor_each: "{{collector.queue.old}}"\ncritical_if: "True"\n`,
};

describe.each(Object.keys(CHECKS))('the check "%s"', (name) => {
  function start() {
    const agent = new RunningChecks(checkPack({ [name]: `summary: A queue\n${CHECKS[name]}` }));
    /** @returns the check's status after some runs on a queue with a message of this age */
    async function see(age: number, synchronized?: boolean) {
      const all = [{ name: 'deferred', age }];
      agent.data = { queue: { age, all, old: age > 100 ? all : [] } };
      if (synchronized !== undefined) agent.data.clock_sync = { synchronized };
      await agent.collect(3);
      const { applies, state } = agent.runner.report(name);
      return applies ? state : 'ok';
    }
    return { agent, see, step: (byMs: number) => agent.clock.jumpWall(byMs) };
  }

  test.each([false, undefined])(
    'does not recover by a backward step while synchronized is %s',
    async (synchronized) => {
      const { see, step } = start();
      expect(await see(500, true)).toBe('critical');
      step(-2 * HOUR_MS);
      expect(await see(0, synchronized)).toBe('critical');
      step(2 * HOUR_MS);
      expect(await see(500, synchronized)).toBe('critical');
      expect(await see(0, synchronized)).toBe('ok');
    },
  );

  test('recovers once the stepped clock is synchronized', async () => {
    const { see, step } = start();
    await see(500, false);
    step(-365 * DAY_MS);
    expect(await see(0, false)).toBe('critical');
    expect(await see(0, true)).toBe('ok');
  });

  test('does not trust a synchronization or data from before the step', async () => {
    const { agent, see, step } = start();
    await see(500, true);
    step(-2 * HOUR_MS);
    agent.data.queue = { age: 0, all: [{ name: 'deferred', age: 0 }], old: [] };
    agent.runner.collectorRan('queue');
    agent.runner.collectorRan('clock_sync', { intervalMs: 30_000, durationMs: 1_000 });
    await agent.runner.run(name);
    agent.clock.freeze(1_000);
    step(2 * HOUR_MS);
    await agent.runner.run(name);
    expect(await agent.runner.run(name)).toMatchObject({ applies: true, state: 'critical' });
  });

  test('recovers at once if the step undoes a forward step', async () => {
    const { see, step } = start();
    await see(0);
    step(DAY_MS);
    expect(await see(500)).toBe('critical');
    step(-DAY_MS - 20_000);
    expect(await see(0)).toBe('ok');
  });

  test.each([
    [10 * MINUTE_MS, 10 * MINUTE_MS],
    [365 * DAY_MS, DAY_MS],
  ])('recovers after a step of %i ms within %i ms', async (stepMs, waitMs) => {
    const { agent, see, step } = start();
    await see(500);
    step(-stepMs);
    expect(await see(0)).toBe('critical');
    agent.clock.freeze(waitMs);
    expect(await see(0)).toBe('ok');
  });

  test('recovers as usual if its problem has outlasted the step, or began after it', async () => {
    const { see, step } = start();
    await see(500);
    step(-2 * HOUR_MS);
    expect([await see(500), await see(0)]).toEqual(['critical', 'ok']);
    expect([await see(500), await see(0)]).toEqual(['critical', 'ok']);
  });

  test('does not recover if its collector runs long after the step', async () => {
    const { agent, see, step } = start();
    await see(500);
    step(-2 * HOUR_MS);
    await agent.runner.run(name);
    await agent.runner.run(name);
    expect(await see(0)).toBe('critical');
  });

  describe('across a restart', () => {
    /** An open problem, which a step back hides. */
    async function held(stepMs = 2 * HOUR_MS) {
      const started = start();
      await started.see(500);
      started.step(-stepMs);
      expect(await started.see(0)).toBe('critical');
      return started;
    }

    /** The status changes of the whole check since its problem began. */
    function changesOf(agent: RunningChecks): string[] {
      const states = agent.runner.history().flatMap((one) => (one.kind === 'state' ? one.to : []));
      return states.slice(states.indexOf('critical') + 1);
    }

    function editStored(agent: RunningChecks, clockStep: unknown): void {
      const path = join(agent.directory, 'checks.json');
      writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), clockStep }));
    }

    test.each(['restart', 'crash'] as const)(
      'does not recover by a %s right after the step',
      async (end) => {
        const { agent, see, step } = start();
        await see(500);
        step(-2 * HOUR_MS);
        agent[end]();
        expect(await see(0)).toBe('critical');
      },
    );

    test('does not recover by several restarts', async () => {
      const { agent, see } = await held();
      for (const end of ['restart', 'restart', 'crash'] as const) {
        agent[end]();
        await see(0);
      }
      expect(changesOf(agent)).toEqual([]);
    });

    test('does not recover by a step while the agent is stopped', async () => {
      const { agent, see, step } = start();
      await see(500);
      agent.restart(() => step(-2 * HOUR_MS));
      expect(await see(0)).toBe('critical');
    });

    test('does not recover by a reboot, which resets the monotonic clock', async () => {
      const { agent, see } = await held();
      agent.restart(() => {
        agent.clock = new FakeClock(agent.clock.wallMs() + 5 * MINUTE_MS);
      });
      expect(await see(0)).toBe('critical');
    });

    test('recovers once when the clock is synchronized, also if the agent then crashes', async () => {
      const { agent, see } = await held();
      agent.restart();
      expect([await see(0, false), await see(0, true)]).toEqual(['critical', 'ok']);
      agent.crash();
      expect(await see(0, false)).toBe('ok');
      expect(changesOf(agent)).toHaveLength(1);
    });

    test('recovers as usual if its problem was found again before the restart', async () => {
      const { agent, see } = await held();
      await see(500);
      agent.restart();
      expect(await see(0)).toBe('ok');
    });

    test('recovers once the clock is corrected, before or after the start', async () => {
      const [before, after] = [await held(), await held()];
      before.agent.restart(() => before.step(2 * HOUR_MS));
      expect(await before.see(0)).toBe('ok');
      after.agent.restart();
      expect(await after.see(0)).toBe('critical');
      after.step(2 * HOUR_MS);
      expect(await after.see(0)).toBe('ok');
    });

    test('accepts the clock a day after the step, including the downtime', async () => {
      const { agent, see } = await held(365 * DAY_MS);
      agent.clock.freeze(12 * HOUR_MS);
      agent.restart(() => agent.clock.freeze(11 * HOUR_MS));
      expect(await see(0)).toBe('critical');
      agent.clock.freeze(HOUR_MS);
      expect(await see(0)).toBe('ok');
    });

    test('recovers at once without a step', async () => {
      const { agent, see } = start();
      await see(500);
      agent.restart(() => agent.clock.freeze(HOUR_MS));
      expect(await see(0)).toBe('ok');
    });

    test.each([
      ['absent, as in earlier releases', undefined],
      ['damaged', { wallMs: 'noon' }],
    ])('keeps its status if the record of the clock is %s', async (_, clockStep) => {
      const { agent, see } = start();
      await see(500);
      agent.restart(() => editStored(agent, clockStep));
      expect(agent.runner.report(name).state).toBe('critical');
      expect(await see(0)).toBe('ok');
    });
  });
});
