import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { cgroupOf, type StaleProcess } from '../processes/stale-processes';

/** `manual`: neither a restart nor a reboot may be automatic. */
type Fix = 'restart' | 'reboot' | 'manual';

export interface StaleProgram {
  /** A unit, `systemd`, or a program outside any service. */
  readonly name: string;
  readonly fix: Fix;
  /** One of its processes. */
  readonly process: StaleProcess;
}

type Properties = Readonly<Record<string, string>>;

/** Name prefixes of units whose restart ends sessions, connectivity, mounts or guests. */
const DISRUPTIVE = new RegExp(
  `^(?:${[
    'dbus|systemd-logind|elogind|(?:[a-z]+-)?getty[@.]|emergency\\.|rescue\\.|rc-local\\.',
    'display-manager|(?:[gkwx]|light|lx|no|sd)dm3?\\.|slim\\.|greetd|xrdp|(?:tiger)?vncserver',
    'network|NetworkManager|ModemManager|systemd-networkd|ifup@|dhc(?:pcd|lient)|connman|wicked',
    'wpa_supplicant|iwd\\.|hostapd|bluetooth|firewalld|ovs|openvswitch|bird|frr|quagga|keepalived',
    'openvpn|wg-quick|tinc|ipsec|[a-z]+swan|tailscaled|zerotier',
    'iscsid|open-iscsi|multipathd|glusterd|ceph|drbd|zfs-fuse|corosync|pacemaker|sbd\\.|watchdog',
    'docker|snap\\.(?:docker|lxd|microk8s)|containerd|cri-?o|podman|kubelet|k[03]s|rke2|nomad',
    'lx[cd]|incus|systemd-nspawn|libvirt|virt[a-z]+d\\.|xen|pve|qemu-(?!guest)|vbox',
    'cloud-(?:init|config|final)|google-startup-scripts',
  ].join('|')})`,
);
/** Their other processes are logins and jobs, which outlive a restart and end by themselves. */
const STARTS_SESSIONS = /^(?:sshd?|crond?|cronie|atd)\.service$/;
/** A restart propagates to these units. */
const DEPENDENTS = ['RequiredBy', 'BoundBy', 'ConsistsOf'];
const PROPERTIES = [
  ...['Type', 'ActiveState', 'MainPID', 'Transient', 'TriggeredBy', 'KillMode'],
  ...['RefuseManualStart', 'RefuseManualStop', ...DEPENDENTS],
];

/**
 * Groups stale processes by service, and decides how each can load the new files.
 * @param excluded units that must not be restarted
 * @throws {Error} if systemctl fails
 */
export async function staleProgramsOf(
  host: Host,
  processes: readonly StaleProcess[],
  { excluded, signal }: { readonly excluded: readonly string[]; readonly signal: AbortSignal },
): Promise<StaleProgram[]> {
  const hasSystemd = host.exists('/run/systemd/system');
  const services = processes.flatMap(({ unit }) => (unit?.endsWith('.service') ? unit : []));
  const units = await readWithDependents(host, hasSystemd ? services : [], signal);
  const ownUnit = cgroupOf(host, 'self').unit;

  const serviceFix = (name: string, unit: Properties): Fix => {
    const affected = withDependents(name, units);
    if (affected.some((one) => excluded.includes(one)) || isTask(name, unit)) return 'manual';
    const isDisruptive = (one: string) => DISRUPTIVE.test(one) || one.endsWith('.mount');
    if (affected.some(isDisruptive) || unit.Type === 'oneshot') return 'reboot';
    if (unit.RefuseManualStop === 'yes' || unit.RefuseManualStart === 'yes') return 'reboot';
    const endsThisProcess = (one: string) =>
      one === ownUnit && units.get(one)?.KillMode !== 'process';
    return unit.ActiveState !== 'active' || affected.some(endsThisProcess) ? 'manual' : 'restart';
  };

  const programOf = (process: StaleProcess): Omit<StaleProgram, 'process'> | undefined => {
    const { pid, program, unit: name = '' } = process;
    if (!hasSystemd) return { name: program, fix: 'reboot' };
    if (pid === '1') return { name: 'systemd', fix: 'restart' };
    if (name.startsWith('machine-')) return { name, fix: 'reboot' };
    const unit = units.get(name);
    if (unit === undefined) return { name: program, fix: 'manual' };
    return endsByItself(process, unit) ? undefined : { name, fix: serviceFix(name, unit) };
  };

  const programs = new Map<string, StaleProgram>();
  for (const process of processes.toSorted((a, b) => doubtOf(a) - doubtOf(b))) {
    const found = programOf(process);
    if (found === undefined || programs.has(found.name)) continue;
    const fix = found.fix === 'reboot' && isInferred(process) ? 'manual' : found.fix;
    programs.set(found.name, { name: found.name, fix, process });
  }
  return [...programs.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** What an interpreter has loaded is an estimate, which justifies a restart but not a reboot. */
function isInferred({ startTicks }: StaleProcess): boolean {
  return startTicks !== undefined;
}

function doubtOf(process: StaleProcess): number {
  return process.isGuess ? 2 : Number(isInferred(process));
}

function endsByItself({ pid, unit = '' }: StaleProcess, properties: Properties): boolean {
  const { Type, ActiveState, MainPID } = properties;
  if (Type === 'oneshot' && ActiveState === 'activating') return true;
  return STARTS_SESSIONS.test(unit) && MainPID !== pid;
}

/** A restart would abort the work of a transient unit, a timer's job or a single connection. */
function isTask(name: string, { Transient, TriggeredBy = '' }: Properties): boolean {
  const isConnection = name.includes('@') && TriggeredBy.includes('.socket');
  return Transient === 'yes' || TriggeredBy.includes('.timer') || isConnection;
}

async function readWithDependents(
  host: Host,
  names: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, Properties>> {
  const units = new Map<string, Properties>();
  for (let next = [...new Set(names)]; next.length > 0;) {
    const words = ['systemctl', 'show', `--property=${PROPERTIES.join(',')}`, '--', ...next];
    const blocks = (await programOutput(host, words, { timeoutMs: 20_000, signal })).split('\n\n');
    if (blocks.length < next.length) throw new Error('systemctl show returned too few units');
    next.forEach((name, at) => {
      const pairs = [...(blocks[at] ?? '').matchAll(/^(\w+)=(.*)$/gm)];
      units.set(name, Object.fromEntries(pairs.map(([, key, value]) => [key, value])));
    });
    const dependents = next.flatMap((name) => dependentsOf(units.get(name)));
    next = [...new Set(dependents)].filter((name) => !units.has(name));
  }
  return units;
}

function dependentsOf(unit: Properties | undefined): string[] {
  return DEPENDENTS.flatMap((key) => unit?.[key]?.split(' ') ?? []).filter(Boolean);
}

/** The unit and the running units that its restart would also restart. */
function withDependents(name: string, units: ReadonlyMap<string, Properties>): string[] {
  const found = new Set([name]);
  for (const one of found) {
    for (const other of dependentsOf(units.get(one)))
      if (units.get(other)?.ActiveState !== 'inactive') found.add(other);
  }
  return [...found];
}
