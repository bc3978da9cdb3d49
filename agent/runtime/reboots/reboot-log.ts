import { join } from 'node:path';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { StoredState } from '@/agent/platform/stored-state';
import { machineIds } from '@/agent/uplink/enrol/machine-ids';
import type { Log } from '@/common/base/log';
import { loggedShutdown } from './logged-shutdown';
import { type PanicRecord, panicRecords } from './panic-records';

const reboot = z.object({
  shutdown: z.enum(['clean', 'unclean', 'unknown']),
  /** Starts with "rebooted". */
  text: z.string(),
});

type Reboot = z.output<typeof reboot>;

const boot = z.object({
  bootId: z.string(),
  /** When an agent first ran during this boot. */
  seenMs: z.number(),
  sinceBootMs: z.number(),
  /** Each list is empty where it is unavailable. A clone has other values in one of them. */
  machine: z.record(z.string(), z.array(z.string())),
  /** The IDs of the panic records that precede this boot. */
  panics: z.array(z.string()),
  /** The reboot that began it. */
  reboot: reboot.optional(),
});

type Boot = z.output<typeof boot>;

export interface RebootLogDeps {
  readonly host: Host;
  readonly log: Log;
  readonly dataDirectory: string;
  /** The previous agent was neither asked to stop, nor did it record a crash of its own. */
  readonly wasInterrupted: boolean;
  /** The file system root. Default: `/`. */
  readonly root?: string;
}

export interface RebootLog {
  /** The reboot that began this boot, if an agent ran on this machine before it. */
  readonly reboot: Reboot | undefined;
  /** No earlier agent has reported it. */
  readonly isNew: boolean;
  /** How long after the boot an agent first ran. */
  readonly noticedMs: number;
}

const NO_REBOOT: RebootLog = { reboot: undefined, isNew: false, noticedMs: 0 };

/** Finds out whether the host has rebooted since the previous agent ran, and how it went down. */
export async function openRebootLog(deps: RebootLogDeps): Promise<RebootLog> {
  const { host, log, dataDirectory } = deps;
  const { bootId } = machineIds(host);
  // A container sees no kernel threads. Its boot ID and its logs need not describe the same machine.
  if (bootId === '' || host.tryText('/proc/2/comm')?.trim() !== 'kthreadd') return NO_REBOOT;
  const state = new StoredState({ log, path: join(dataDirectory, 'boot.json'), form: boot });
  const previous = state.read();
  const records = panicRecords(host);
  const panics = [...new Set(records.map(({ id }) => id))];
  if (previous?.bootId === bootId) {
    if (panics.some((id) => !previous.panics.includes(id))) state.write({ ...previous, panics });
    return { reboot: previous.reboot, isNew: false, noticedMs: previous.sinceBootMs };
  }
  const sinceBootMs = host.sinceBootMs?.() ?? 0;
  const current: Boot = {
    bootId,
    seenMs: host.wallMs(),
    sinceBootMs,
    machine: machineOf(host),
    panics,
  };
  const found =
    previous && isSameMachine(previous, current)
      ? await describe(deps, previous, records)
      : undefined;
  // Otherwise every start of the agent would report it again.
  if (!state.write({ ...current, reboot: found }) || found === undefined) return NO_REBOOT;
  log[found.shutdown === 'unclean' ? 'warn' : 'info'](`the host ${found.text}`);
  return { reboot: found, isNew: true, noticedMs: sinceBootMs };
}

export type ReportedReboot = Reboot & {
  readonly age_seconds: number;
  readonly known_seconds: number;
};

export function reportedReboots(log: RebootLog | undefined, sinceBootMs: number): ReportedReboot[] {
  if (log?.reboot === undefined) return [];
  const secondsSince = (ms: number): number => Math.round((sinceBootMs - ms) / 1_000);
  return [
    { ...log.reboot, age_seconds: secondsSince(0), known_seconds: secondsSince(log.noticedMs) },
  ];
}

async function describe(
  { host, wasInterrupted, root = '/' }: RebootLogDeps,
  previous: Boot,
  records: readonly PanicRecord[],
): Promise<Reboot> {
  const panic = records.find(
    ({ id, modifiedMs }) => !previous.panics.includes(id) && modifiedMs >= previous.seenMs,
  );
  if (panic !== undefined) {
    const text = `rebooted after a kernel panic: ${panic.text}; see ${panic.path}`;
    return { shutdown: 'unclean', text };
  }
  const logged = await loggedShutdown(host, previous, root);
  if (logged === 'present') return { shutdown: 'clean', text: 'rebooted after a clean shutdown' };
  // Neither is proof by itself: an agent can be killed, and a log can fail.
  if (logged === 'absent' && wasInterrupted) {
    const text = 'rebooted without a clean shutdown: it crashed, lost power or was reset';
    return { shutdown: 'unclean', text };
  }
  return { shutdown: 'unknown', text: 'rebooted; it is unknown whether the shutdown was clean' };
}

function machineOf(host: Host): Boot['machine'] {
  const read = (...paths: string[]): string[] =>
    paths.flatMap((path) => host.tryText(path)?.trim() || []);
  const adapters = host
    .list('/sys/class/net')
    .map((name) => `/sys/class/net/${name}`)
    // Type 0 is a permanent address, as opposed to a random one.
    .filter((path) => host.exists(`${path}/device`) && read(`${path}/addr_assign_type`)[0] === '0');
  return {
    machineId: read('/etc/machine-id'),
    firmwareId: read('/sys/class/dmi/id/product_uuid'),
    addresses: read(...adapters.map((path) => `${path}/address`)),
  };
}

function isSameMachine(one: Boot, other: Boot): boolean {
  return Object.entries(one.machine).every(([kind, before]) => {
    const now = other.machine[kind] ?? [];
    return before.length === 0 || now.length === 0 || now.some((value) => before.includes(value));
  });
}
