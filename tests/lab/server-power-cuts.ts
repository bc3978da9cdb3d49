import { chmodSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@/common/base/errors';
import { startBenchPostgres } from '../bench/bench-postgres';
import { auditFindings } from './audit-findings';
import { distribution, type Finding, type GoalOptions, noted, spread } from './goal';
import { LabFleet } from './lab-fleet';
import { LoopDisk } from './loop-disk';

export interface ServerPowerCutOptions extends GoalOptions {
  /** Debian's PostgreSQL on that disk, in place of the embedded one. */
  readonly onPostgres: boolean;
  readonly cuts: number;
  readonly lifeMsMin: number;
  readonly lifeMsMax: number;
  readonly processes: number;
  readonly agentsPerProcess: number;
  readonly series: number;
}

const DISK_BYTES = 4 * 2 ** 30;

/**
 * Cuts power to the server's disk under load. Agents and ledgers survive on another disk.
 * Acknowledged data is never resent, so anything missing afterwards is permanently lost.
 */
export async function runServerPowerCuts(options: ServerPowerCutOptions): Promise<Finding[]> {
  const disk = new LoopDisk(options.folder, DISK_BYTES);
  disk.mount();
  // PostgreSQL runs as a user of its own.
  if (options.onPostgres) chmodSync(options.folder, 0o711);
  const postgres = options.onPostgres ? startBenchPostgres(disk.mountPoint) : undefined;
  const fleet = new LabFleet({
    ...options,
    serverFolder: `${disk.mountPoint}/server`,
    ...(postgres && { serverEnvironment: { DATABASE_URL: postgres.url('source') } }),
    intervalMs: 1_000,
    eventEvery: 20,
    isHasty: true,
  });
  try {
    await fleet.start();
    const backMs: number[] = [];
    for (let cut = 1; cut <= options.cuts && !options.isOver(); cut++) {
      await sleep(spread(options.random, options.lifeMsMin, options.lifeMsMax));
      await cutOnce(fleet, { disk, postgres }, cut, backMs);
      if (cut % 5 === 0) options.say(`power cut ${cut} of ${options.cuts}`);
    }
    return [
      noted('power cuts', `${backMs.length} of ${options.cuts} asked for`),
      noted('ready after the power was back', distribution(backMs, 'ms')),
      ...auditFindings(await fleet.audit()),
    ];
  } finally {
    await fleet.end();
    await postgres?.crash();
    await disk.unmount();
  }
}

interface Storage {
  readonly disk: LoopDisk;
  readonly postgres: ReturnType<typeof startBenchPostgres> | undefined;
}

/** @throws {Error} if the database does not open, since the run cannot continue */
async function cutOnce(
  { server }: LabFleet,
  { disk, postgres }: Storage,
  cut: number,
  backMs: number[],
): Promise<void> {
  disk.cutPower();
  await server.kill();
  await postgres?.crash();
  await disk.unmount();
  disk.mount();
  try {
    postgres?.recover();
    backMs.push(await server.start());
  } catch (error) {
    throw new Error(`the database did not open after power cut ${cut}: ${messageOf(error)}`);
  }
}
