// @module-tag linux
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Agent } from '@/agent/agent';
import { openIdentity } from '@/agent/cluster/identity';
import { systemGossip } from '@/agent/cluster/system-gossip';
import type { Host } from '@/agent/collectors/host';
import { resolveConfig } from '@/agent/config/config';
import { packLocations } from '@/agent/packs/pack-locations';
import { PackStore, type Packs } from '@/agent/packs/pack-store';
import { processMeter } from '@/agent/platform/process-meter';
import { packValidators } from '@/agent/runtime/pack-validators';
import { newEpoch } from '@/agent/uplink/epoch';
import { createUplink } from '@/agent/uplink/uplink';
import type { Cancel } from '@/common/base/clock';
import { seededRandom } from '@/common/base/random';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { FakeClock } from '../support/fake-clock';
import { fileOperationsEnded } from '../support/file-operations';
import { QuietLog } from '../support/quiet-log';
import { recordedHost } from '../support/recorded-host';

/**
 * What the default agent does per idle minute on a recorded systemd host, without a server.
 * Raise a budget only for work that every host needs.
 */
const BUDGETS = {
  filesOpened: 480,
  filesExamined: 222,
  programsStarted: 2.5,
  timersFired: 95,
  checkRuns: 56,
};

const RULES_INSPECTED_MAX = 33;

const WARM_UP_MINUTES = 2;
const MINUTES = 2;

type Counts = Record<keyof typeof BUDGETS, number>;

const COUNTED: Partial<Record<keyof Host, keyof Counts>> = {
  readText: 'filesOpened',
  tryText: 'filesOpened',
  stream: 'filesOpened',
  list: 'filesOpened',
  exists: 'filesExamined',
  readLink: 'filesExamined',
  modifiedMs: 'filesExamined',
  sizeBytes: 'filesExamined',
  space: 'filesExamined',
  run: 'programsStarted',
  streamOutput: 'programsStarted',
};

class CountingClock extends FakeClock {
  readonly counts: Counts = { ...BUDGETS };

  override after(delayMs: number, callback: () => void): Cancel {
    return super.after(delayMs, () => {
      this.counts.timersFired += 1;
      callback();
    });
  }

  /** Real file operations end before their simulated timeouts. */
  async pass(seconds: number): Promise<void> {
    for (let at = 0; at < seconds; at++) {
      await this.advance(1_000);
      await fileOperationsEnded();
    }
  }
}

function countingHost(clock: CountingClock, host: Host): Host {
  const times = { nowMs: () => clock.nowMs(), wallMs: () => clock.wallMs() };
  return new Proxy(times as Host, {
    get(own, key: keyof Host) {
      const counter = COUNTED[key];
      const member = own[key] ?? host[key];
      if (counter === undefined) return member;
      return (...words: unknown[]) => {
        clock.counts[counter] += 1;
        return (member as (...given: unknown[]) => unknown)(...words);
      };
    },
  });
}

/** The journal never seems unchanged, so it is read as often as on a host that logs. */
function hostWithJournal(): Host {
  const files = { '/run/systemd/journal/socket': '', '/usr/bin/journalctl': '' };
  return {
    ...recordedHost('debian-12-nspawn', files),
    async *streamOutput() {},
  };
}

/** Rules inspect the machine that runs the test, so they are counted from their files instead. */
function withoutRules(packs: Packs): Packs {
  const stripped = packs.tree.packs.map((pack) => ({
    ...pack,
    files: { ...pack.files, compliance: [] },
  }));
  return { ...packs, tree: { ...packs.tree, packs: stripped } };
}

async function idleAgent() {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-idle-'));
  const [clock, random, log] = [new CountingClock(), seededRandom(1), new QuietLog()];
  const config = resolveConfig([], { dataDirectory, packsDirectory: join(process.cwd(), 'packs') });
  const places = packLocations(config);
  const store = new PackStore({
    clock,
    log,
    places,
    validators: packValidators,
    isCoreBundled: true,
  });
  const uplink = createUplink({
    ...{ clock, random, log, dataDirectory, serverUrl: null, serverKey: '', agentVersion: '0.0.0' },
    ...{ hostname: 'idle', bootId: 'idle', machineId: 'idle' },
    identity: openIdentity(dataDirectory),
    epoch: newEpoch(clock, random),
  });
  const packs = await store.open();
  const agent = new Agent({
    ...{ clock, random, log, config, uplink, version: '0.0.0', variables: {} },
    host: countingHost(clock, hostWithJournal()),
    packs: withoutRules(packs),
    gossip: systemGossip({ clock, log, dataDirectory }),
    courier: createChannelSender({ clock }),
    process: processMeter(),
    ownerDirectory: dataDirectory,
  });
  store.watch(() => undefined);
  agent.start();
  onTestFinished(async () => {
    store.stop();
    await Promise.all([agent.stop('the test is over'), clock.pass(10)]);
    rmSync(dataDirectory, { recursive: true });
  });
  await vi.waitFor(() => expect(agent.cluster.status.state).toBe('on'));
  return { agent, clock, packs };
}

test('an idle agent stays within its budgets', async () => {
  const { agent, clock, packs } = await idleAgent();
  await clock.pass(WARM_UP_MINUTES * 60);
  const before = { ...clock.counts };
  const { compliance } = agent.monitoring;
  // Every run of a check, applicable or not, updates the gossip metadata.
  const reported = vi.spyOn(agent.cluster, 'factsChanged');
  await clock.pass(MINUTES * 60);
  clock.counts.checkRuns += reported.mock.calls.length;
  for (const name of Object.keys(BUDGETS) as (keyof Counts)[])
    expect
      .soft((clock.counts[name] - before[name]) / MINUTES, name)
      .toBeLessThanOrEqual(BUDGETS[name]);
  expect(agent.info().collectors.ok).toBeGreaterThan(20);

  compliance.load(packs.tree.packs);
  const inspections = compliance
    .definitions()
    .reduce(
      (sum, { rules, definition }) => sum + (rules.length * 60_000) / definition.intervalMs,
      0,
    );
  await compliance.stop();
  expect(inspections).toBeLessThanOrEqual(RULES_INSPECTED_MAX);
});
