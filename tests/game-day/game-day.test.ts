// Covers: packs/linux, agent/monitoring/checks, agent/alerting, common/alerting
// Covers: packs/docker, agent/collectors/containers, agent/collectors/logs
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { sh } from '../hosts/support/host';
import { CONTAINER_FAULTS, ROUTINE_CONTAINER_WORK } from './container-faults';
import { INTENT_ROUTINE } from './intent-faults';
import { LEARNED_ROUTINE, LEARNING_MS } from './learned-faults';
import { doRoutineWork, doSteps, ROUTINE_HOST } from './routine-work';
import { SERVICE_ROUTINE } from './service-faults';
import { type Fault, isAbout, isOfDetour } from './support/fault';
import { FaultRun } from './support/fault-run';
import { Fleet } from './support/fleet';
import { runRound } from './support/run-round';
import { selectFaults } from './support/select-faults';
import { describeChange } from './support/webhook';

const RESULTS = `var/test-results/game-day${process.env.OPSBRO_GAME_DAY_NETWORK ?? ''}`;
const SELECTION = process.env.OPSBRO_GAME_DAY ?? '';
/** The quick subset shares the hosts of the container faults. */
const IS_QUICK = SELECTION === 'quick';
/** Delivery is at least once: agents repeat what a server sent just before it stopped. */
const BETWEEN_ROUNDS_MS = 30_000;
/** Three runs of the container collector confirm a problem. */
const STEP_MS = 35_000;
const FULL_LISTS = { host: 'h1', hasFullPackageLists: true } as const;

const selected = selectFaults(SELECTION);

interface GameDay {
  readonly faults: readonly Fault[];
  /** The directory for delays and webhook bodies. */
  readonly results: string;
  /** Starts the hosts, and waits until their agents know the services. */
  readonly start: (logPath: string) => Promise<void>;
  /** Runs meanwhile on the host `routine`, where no fault can hide a notification about it. */
  readonly doRoutine: (() => Promise<unknown>) | undefined;
  /** For a duplicate of the last recovery to arrive. */
  readonly settleMs: number;
}

function delayTable(runs: readonly FaultRun[]): string {
  const delays = runs.map(({ delayMs }) => delayMs ?? Number.POSITIVE_INFINITY);
  const median = delays.toSorted((a, b) => a - b)[Math.floor(delays.length / 2)];
  const row = (name: string, ms: number) =>
    `${name.padEnd(36)}${Number.isFinite(ms) ? `${Math.round(ms / 1_000)} s` : 'not notified'}\n`;
  return [...runs.map(({ fault }, at) => row(fault.id, delays[at])), row('Median', median)].join(
    '',
  );
}

function testFaults(fleet: Fleet, { faults, results, start, doRoutine, settleMs }: GameDay): void {
  const runs = faults.map((fault) => new FaultRun(fault, fleet));
  const unexplained = () =>
    fleet.changes.filter(
      (change) => !faults.some((fault) => isAbout(fault, change) || isOfDetour(fault, change)),
    );
  let routineError: unknown;

  beforeAll(async () => {
    mkdirSync(results, { recursive: true });
    await start(join(results, 'webhook.jsonl'));
    const routine = doRoutine?.().catch((error) => error);
    for (const round of new Set(faults.map((fault) => fault.round))) {
      if (round !== faults[0].round) await sleep(BETWEEN_ROUNDS_MS);
      await runRound(
        runs.filter(({ fault }) => fault.round === round),
        fleet,
      );
    }
    [routineError] = await Promise.all([routine, sleep(settleMs)]);
    writeFileSync(join(results, 'delays.txt'), delayTable(runs));
    process.stdout.write(`\n${delayTable(runs)}`);
    // A notification does not say why an agent ended a check's item.
    for (const { id, host, item } of faults) {
      if (item === undefined) continue;
      const { output } = await fleet.host(host).sh(`opsbro monitoring history --item '${item}'`);
      writeFileSync(join(results, `history-${id}.txt`), output);
    }
  });
  afterAll(() => fleet.stop());

  for (const run of runs) {
    const { id, text, isForgotten, relapses } = run.fault;
    test(`${id} is one alert with its cause, and ends only after its repair`, () => {
      const cycle = [
        'cause',
        'problem',
        'repair',
        isForgotten ? 'no longer monitored' : 'recovery',
      ];
      const received = run.changes.map(describeChange).join('\n');
      expect(run.errors, received).toEqual([]);
      expect(run.timeline(), received).toEqual(relapses ? [...cycle, ...cycle] : cycle);
      expect([...new Set(run.changes.map(({ alert }) => alert))], received).toHaveLength(1);
      expect(run.changes[0].message).toMatch(text);
    });
  }

  test('nothing else is notified', () => {
    expect(
      unexplained()
        .filter(({ nodeName }) => nodeName !== 'routine')
        .map(describeChange),
    ).toEqual([]);
  });

  if (doRoutine) {
    test('routine work sends nothing', () => {
      expect(routineError).toBeUndefined();
      expect(
        unexplained()
          .filter(({ nodeName }) => nodeName === 'routine')
          .map(describeChange),
      ).toEqual([]);
    });
  }
}

if (!IS_QUICK && (selected.faults.length > 0 || selected.hasRoutine)) {
  describe.skipIf(!canRunHosts)('game day', () => {
    const fleet = new Fleet();
    const { faults, hasRoutine } = selected;
    testFaults(fleet, {
      faults,
      results: RESULTS,
      async start(logPath) {
        await fleet.start([FULL_LISTS, ...faults, ...(hasRoutine ? [ROUTINE_HOST] : [])], logPath);
        // Agents learn some services only after 90 seconds.
        await sleep(130_000);
      },
      doRoutine: hasRoutine ? () => doRoutineWork(fleet) : undefined,
      settleMs: 130_000,
    });
  });
}

if (selected.applicationFaults.length > 0 || selected.hasRoutine) {
  describe.skipIf(!canRunHosts)('application game day', () => {
    const fleet = new Fleet();
    const { applicationFaults: faults, hasRoutine } = selected;
    const routines = hasRoutine ? [INTENT_ROUTINE, SERVICE_ROUTINE] : [];
    const doRoutine = () =>
      Promise.all(routines.map(({ steps }) => doSteps(fleet, steps, 360_000)));
    testFaults(fleet, {
      faults,
      results: `${RESULTS}-applications`,
      async start(logPath) {
        const setUps = routines.map((each) => ({ ...each, host: 'routine' as const }));
        await fleet.start([...faults, ...setUps], logPath);
        await sleep(130_000);
      },
      doRoutine: hasRoutine ? () => doRoutine().then(() => sleep(240_000)) : undefined,
      settleMs: 130_000,
    });
  });
}

if (selected.learnedFaults.length > 0) {
  describe.skipIf(!canRunHosts)('learned game day', () => {
    const fleet = new Fleet();
    const { learnedFaults: faults } = selected;
    testFaults(fleet, {
      faults,
      results: `${RESULTS}-learned`,
      async start(logPath) {
        await fleet.start([...faults, LEARNED_ROUTINE], logPath);
        await sleep(LEARNING_MS);
      },
      doRoutine: () => doSteps(fleet, LEARNED_ROUTINE.steps, 480_000).then(() => sleep(840_000)),
      // Symptoms that depart from the past end up to ten minutes after their cause.
      settleMs: 600_000,
    });
  });
}

describe.skipIf(!canRunHosts)('container game day', () => {
  const fleet = new Fleet();
  const faults = [...CONTAINER_FAULTS, ...(IS_QUICK ? selected.faults : [])];
  const setUps = [FULL_LISTS, ROUTINE_CONTAINER_WORK, ...faults];

  async function expectContainerChecks() {
    for (const host of new Set(setUps.map(({ host }) => host)))
      expect(await sh(fleet.host(host), 'opsbro monitoring state')).toMatch(/docker\.containers/);
  }

  testFaults(fleet, {
    faults,
    results: 'var/test-results/containers',
    async start(logPath) {
      await fleet.start(
        setUps.map((each) => ({ ...each, kind: 'docker' })),
        logPath,
        244,
      );
      // The quick subset uses no service that agents need longer to learn.
      await sleep(20_000);
      await vi.waitFor(expectContainerChecks, { timeout: 180_000, interval: 10_000 });
    },
    async doRoutine() {
      for (const work of ROUTINE_CONTAINER_WORK.steps) {
        await fleet.act('routine', work);
        await sleep(STEP_MS);
      }
    },
    settleMs: 30_000,
  });

  test('the service reads the journald log of a container once the host allows it', async () => {
    const host = fleet.host('h2');
    await sh(host, 'opsbro agent allow logs --log-container journal');
    const read = await sh(host, 'opsbro logs container:journal | cut -d" " -f2- | sort');
    expect(read).toBe(await sh(host, 'docker logs journal 2>&1 | sort'));
    expect(read).toContain('started');
    expect((await host.sh('opsbro logs container:crash')).output).toContain('logs.containers');
  }, 120_000);

  test("the service finds a user's engine that appears after its start", async () => {
    const host = fleet.host('h2');
    await fleet.act(
      'h2',
      `useradd -u 1500 alice; mkdir -p /run/user/1500 /var/lib/docker/alice
      mount -t tmpfs -o mode=700,uid=1500 tmpfs /run/user/1500
      systemd-run -u alice-engine dockerd --data-root /var/lib/docker/alice --exec-root /run/alice \\
        --pidfile /run/alice.pid --bridge none --iptables=false -H unix:///run/user/1500/docker.sock
      until docker -H unix:///run/user/1500/docker.sock version; do sleep 1; done
      chown alice /run/user/1500/docker.sock; opsbro collectors run docker`,
    );
    await expect
      .poll(() => sh(host, 'opsbro docker show'), { timeout: 60_000, interval: 5_000 })
      .toContain('Docker of alice is up');
  }, 180_000);
});
