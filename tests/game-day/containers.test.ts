// Covers: packs/docker, agent/collectors/containers, agent/collectors/logs
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { sh } from '../hosts/support/host';
import { CONTAINER_FAULTS, ROUTINE_CONTAINER_WORK } from './container-faults';
import { isAbout } from './support/fault';
import { FaultRun } from './support/fault-run';
import { Fleet } from './support/fleet';
import { runRound } from './support/run-round';
import { describeChange } from './support/webhook';

const RESULTS = 'var/test-results/containers';
/** Three runs of the collector confirm a problem. */
const STEP_MS = 35_000;
const SETTLE_MS = 30_000;

describe.skipIf(!canRunHosts)('container game day', () => {
  const fleet = new Fleet();
  const runs = CONTAINER_FAULTS.map((fault) => new FaultRun(fault, fleet));
  let routineError: unknown;

  /** It shares the server's host, so that no fault can hide a notification about it. */
  async function doRoutineWork() {
    for (const work of ROUTINE_CONTAINER_WORK.steps) {
      await fleet.act('h1', work);
      await sleep(STEP_MS);
    }
  }

  beforeAll(async () => {
    mkdirSync(RESULTS, { recursive: true });
    const setUps = [ROUTINE_CONTAINER_WORK, ...CONTAINER_FAULTS];
    await fleet.start(
      setUps.map((each) => ({ ...each, kind: 'docker' })),
      join(RESULTS, 'webhook.jsonl'),
      244,
    );
    await vi.waitFor(
      async () => {
        for (const host of new Set(setUps.map(({ host }) => host)))
          expect(await sh(fleet.host(host), 'opsbro monitoring state')).toMatch(
            /docker\.containers/,
          );
      },
      { timeout: 180_000, interval: 10_000 },
    );
    const routine = doRoutineWork().catch((error) => error);
    await runRound(runs, fleet);
    [routineError] = await Promise.all([routine, sleep(SETTLE_MS)]);
  });
  afterAll(() => fleet.stop());

  for (const run of runs) {
    const { id, text } = run.fault;
    test(`${id} is one alert with its cause, and one recovery after its repair`, () => {
      const received = run.changes.map(describeChange).join('\n');
      expect(run.errors, received).toEqual([]);
      expect(run.timeline(), received).toEqual(['cause', 'problem', 'repair', 'recovery']);
      expect([...new Set(run.changes.map(({ alert }) => alert))], received).toHaveLength(1);
      expect(run.changes[0].message).toMatch(text);
    });
  }

  test('routine work sends nothing, and nothing else is notified', () => {
    expect(routineError).toBeUndefined();
    const others = fleet.changes.filter((one) => !runs.some(({ fault }) => isAbout(fault, one)));
    expect(others.map(describeChange)).toEqual([]);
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
