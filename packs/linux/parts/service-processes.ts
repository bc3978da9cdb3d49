import type { Host } from '@/agent/collectors/host';
import { grouped } from '@/common/base/grouped';
import { perHost } from '../per-host';
import { bootMs, TICK_MS } from '../processes/process-start';
import { type KnownProcess, processTable } from '../processes/process-table';
import { cgroupOf } from '../processes/stale-processes';

export interface ServiceProcess {
  readonly pid: number;
  readonly name: string;
  readonly ageMs: number;
  /** Since the last run, its children have kept exiting within seconds. */
  readonly isRespawning: boolean;
  /** Absent if its parent is systemd. */
  readonly parent: ServiceProcess | undefined;
}

/** The `processes` collector updates the table more often, unless it is disabled. */
const TABLE_MS_MAX = 20_000;
/** Of the six updates of the table between two runs. */
const BRIEF_CHILDREN_MIN = 3;
/** Containers and virtual machines have their own checks, and are replaced routinely. */
const ENGINE =
  /^(?:dockerd|containerd|conmon|podman|rootless|pasta|slirp4netns|kubelet|k3s|lxc|lxd|incusd|libvirtd|virt\w+d$|systemd-nspawn)/;
/** What these programs start is a login session or a job. */
const LAUNCHER =
  /^(?:sshd|dropbear|login|tmux|screen|crond?$|anacron|atd$|x?inetd|gdm|lightdm|sddm|xrdp|gitlab-runner|Runner\.Listener)/i;

/** By PID, start time and name. */
const units = perHost(() => ({ known: new Map<string, string | undefined>() }));

/**
 * The processes of each unit, oldest first. A user's service is named like `1000/shop.service`.
 * Only the children of systemd are looked up, and their descendants count as part of their unit.
 */
export async function processesByUnit(host: Host): Promise<ReadonlyMap<string, ServiceProcess[]>> {
  const table = await processTable(host).recent(host, TABLE_MS_MAX);
  const children = grouped(
    [...table.values()].filter(({ state, isKernel }) => state !== 'Z' && !isKernel),
    ({ parent }) => parent,
  );
  const brief = processTable(host).takeBriefChildren();
  const uptimeMs = host.wallMs() - bootMs(host);
  const treeOf = (known: KnownProcess, parent?: ServiceProcess): ServiceProcess[] => {
    const { pid, name, startTicks } = known;
    const isRespawning = (brief.get(pid) ?? 0) >= BRIEF_CHILDREN_MIN;
    const process = { pid, name, parent, isRespawning, ageMs: uptimeMs - startTicks * TICK_MS };
    if (ENGINE.test(name)) return parent ? [] : [process];
    const below = LAUNCHER.test(name) || name === 'systemd' ? [] : (children.get(pid) ?? []);
    return [process, ...below.flatMap((child) => treeOf(child, process))];
  };
  const roots = (children.get(1) ?? []).flatMap((process) =>
    process.name === 'systemd' ? [process, ...(children.get(process.pid) ?? [])] : process,
  );
  const byUnit = new Map<string, ServiceProcess[]>();
  for (const [unit, own] of rootsByUnit(host, roots)) {
    // The other processes of a launcher's unit are detached jobs.
    const launchers = own.filter(({ name }) => LAUNCHER.test(name));
    const all = (launchers.length > 0 ? launchers : own).flatMap((root) => treeOf(root));
    if (unit !== undefined) byUnit.set(unit, all.sort(oldestFirst));
  }
  return byUnit;
}

export function isEngine({ name }: ServiceProcess): boolean {
  return ENGINE.test(name);
}

function oldestFirst(one: ServiceProcess, other: ServiceProcess): number {
  return other.ageMs - one.ageMs;
}

function rootsByUnit(
  host: Host,
  roots: readonly KnownProcess[],
): ReadonlyMap<string | undefined, readonly KnownProcess[]> {
  const before = units(host).known;
  const known = new Map<string, string | undefined>();
  units(host).known = known;
  return grouped(roots, ({ pid, startTicks, name }) => {
    const key = `${pid} ${startTicks} ${name}`;
    known.set(key, before.has(key) ? before.get(key) : unitOf(host, pid));
    return known.get(key);
  });
}

function unitOf(host: Host, pid: number): string | undefined {
  const { path, unit } = cgroupOf(host, String(pid));
  const [, uid, own] = /\/user@(\d+)\.service\/(?:[^/]+\.slice\/)*([^/]+)/.exec(path) ?? [];
  return own === undefined ? unit : `${uid}/${own}`;
}
