import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultRun } from './fault-run';
import type { Fleet, HostName } from './fleet';

/** Long enough for a restarted agent to run its checks, and for a false recovery to arrive. */
const RESTART_MS = 60_000;

/** Causes the faults, restarts their agents once all are notified, and repairs them. */
export async function runRound(runs: readonly FaultRun[], fleet: Fleet): Promise<void> {
  const notified = new Map<string | undefined, Promise<void>>();
  for (const run of runs) {
    const { id, after } = run.fault;
    notified.set(
      id,
      Promise.resolve(notified.get(after)).then(() => step(run, 'cause')),
    );
  }
  await Promise.all(notified.values());

  for (const host of new Set(runs.map(({ fault }) => fault.host))) {
    await restartAgent(fleet, host).catch((error) => {
      for (const run of runs) if (run.fault.host === host) run.errors.push(error);
    });
  }
  await sleep(RESTART_MS);

  for (const run of runs.toReversed()) await run.act('repair');
  const recoveries = runs.map(async (run) => {
    await run.wait();
    if (!run.fault.relapses) return;
    await step(run, 'cause');
    await step(run, 'repair');
  });
  await Promise.all(recoveries);
}

async function step(run: FaultRun, name: 'cause' | 'repair'): Promise<void> {
  await run.act(name);
  await run.wait();
}

/** Leaves an agent or a host that is down on purpose as it is. */
async function restartAgent(fleet: Fleet, host: HostName): Promise<void> {
  if (fleet.host(host).leader() !== undefined)
    await fleet.act(host, 'systemctl try-restart opsbro-agent');
}
