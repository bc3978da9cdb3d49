import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, vi } from 'vitest';
import { isEnd } from '../../game-day/support/fault';
import { describeChange, type Notified } from '../../game-day/support/webhook';
import { type Site, WAIT } from './site';

const IDLE_MINUTES = 3;
/** Per CPU, and clearly below the default threshold of `linux.load-average`. */
const SETTLED_LOAD = 1.8;
/** Installations, remediations and updates saturate an emulated CPU for minutes. */
const CPU_CHECKS = ['linux.cpu', 'linux.load-average'];
/** The agent's collectors can time out meanwhile, and it must name that cause. */
const CPU_STARVATION = 'guest system.collectors cpu-starvation ';

/**
 * Every check is OK, and the idle agent notifies nothing. Its cost is saved for comparison.
 * @returns its share of the CPU
 */
export async function expectQuiet(site: Site): Promise<number> {
  await waitForSettledLoad(site);
  const read = site.listen();
  await vi.waitFor(async () => expect(await site.problems()).toEqual([]), WAIT);
  const { cpuShare, rssMb } = await idleUsage(site, IDLE_MINUTES);
  const figures = `Idle agent: ${(cpuShare * 60).toFixed(1)} emulated CPU s/min, RSS ${rssMb} MB\n`;
  appendFileSync(join(site.results, 'idle.txt'), figures);
  expect(await site.problems()).toEqual([]);
  expect(read().map(describeChange)).toEqual([]);
  expect(site.notifiedExcept(['node', ...CPU_CHECKS])).toEqual([]);
  return cpuShare;
}

/**
 * The 5-minute load includes the boot and the installation for some minutes. Its check is OK until
 * the load has been high for five minutes, so only the kernel shows whether an alert is coming.
 */
async function waitForSettledLoad({ guest, changes }: Site): Promise<void> {
  const script = `awk -v cpus=$(nproc) '{ print $2 / cpus }' /proc/loadavg`;
  // Each login adds to the load.
  const rarely = { ...WAIT, interval: 20_000 };
  await expect.poll(async () => Number(await guest.sh(script)), rarely).toBeLessThan(SETTLED_LOAD);
  const isOpen = (name: string) => {
    const last = changes.findLast(({ check }) => check === name);
    return last !== undefined && !isEnd(last);
  };
  await expect.poll(() => CPU_CHECKS.filter(isOpen), WAIT).toEqual([]);
}

/** Measures one process of the agent for some minutes. */
async function idleUsage(site: Site, minutes: number) {
  const before = await agentUsage(site);
  await sleep(minutes * 60_000);
  const after = await agentUsage(site);
  expect(after.MainPID).toBe(before.MainPID);
  const cpuShare = (after.CPUUsageNSec - before.CPUUsageNSec) / (minutes * 60e9);
  return { cpuShare, rssMb: after.rssMb };
}

async function agentUsage({ guest }: Site) {
  const output = await guest.sh(`systemctl show opsbro-agent -p MainPID -p CPUUsageNSec
    awk '/^VmRSS/ { print "rssMb=" int($2 / 1024) }' /proc/$(systemctl show opsbro-agent -P MainPID)/status`);
  const pairs = output.split('\n').map((line) => line.split('='));
  return Object.fromEntries(pairs.map(([name, value]) => [name, Number(value)]));
}

/** systemd has never had to restart the agent, in any boot. */
export async function expectNoAgentRestart({ guest }: Site): Promise<void> {
  const log = await guest.sh('journalctl --no-pager -u opsbro-agent');
  expect(log).toContain('Started opsbro-agent');
  expect(log).not.toMatch(/Scheduled restart job|Main process exited/);
}

/** Waits until the notifications name a cause. */
export async function expectNamed(read: () => Notified[], cause: RegExp): Promise<void> {
  await vi.waitFor(
    () =>
      expect(
        read()
          .map(({ message }) => message)
          .join('\n'),
      ).toMatch(cause),
    WAIT,
  );
}

/** Waits for a recovery. The notifications then are one alert, which began and ended once. */
export async function expectOneEndedAlert(read: () => Notified[]): Promise<void> {
  await vi.waitFor(() => expect(read().some(isEnd)).toBe(true), WAIT);
  const received = read().map(describeChange).join('\n');
  expect([...new Set(read().map(({ alert }) => alert))], received).toHaveLength(1);
  expect(
    read().filter(({ from }) => from === 'ok'),
    received,
  ).toHaveLength(1);
  expect(read().map(isEnd).indexOf(true), received).toBe(read().length - 1);
}

/**
 * Crashes the guest. It is down for long enough to be notified, so that alert's recovery must name
 * the cause.
 */
export async function expectNamedCrash(
  site: Site,
  crash: () => Promise<unknown>,
  cause: RegExp,
): Promise<void> {
  const read = site.listen();
  await crash();
  await expectOneEndedAlert(read);
  expect(read().at(-1)?.text).toMatch(cause);
}

/**
 * Only these checks have notified, and the node was lost only in its one crash. An emulated agent
 * also restarts slowly enough for an alert, which must then name the stop.
 */
export function expectOnlyNotified(site: Site, checks: readonly string[]): void {
  const others = site.notifiedExcept(['node', ...CPU_CHECKS, ...checks]);
  expect(others.filter((change) => !change.startsWith(CPU_STARVATION))).toEqual([]);
  const ofNode = site.changes.filter(({ kind }) => kind === 'node');
  const losses = ofNode.filter((one) => !isEnd(one) && !/agent stopped|shut down/.test(one.text));
  expect(losses.map(describeChange)).toHaveLength(1);
  expect(ofNode.at(-1)?.to).toBe('ok');
}
