import type { PlanRequest, Query, UpdatePlan } from './update-plan';

/** An entry of `apt-cache policy`'s version table; see apt_preferences(5). */
interface Version {
  readonly version: string;
  readonly isInstalled: boolean;
  readonly isPhased: boolean;
  /** It has a priority of its own, which differs from that of its sources. */
  readonly hasPin: boolean;
  readonly sourcePriority: number;
}

const DEFAULT_PRIORITY = 500;
const KERNEL = /^Inst (?:linux-image(?:-unsigned)?|proxmox-kernel)-\d(?!\S*-dbg)/m;

export async function aptPlan({ query, installed, isSelected }: PlanRequest): Promise<UpdatePlan> {
  const all = await query('apt-get', '--simulate', 'dist-upgrade');
  const upgrades = [...all.matchAll(/^Inst (\S+) \[[^\]]+\] \((\S+)/gm)];
  const pending = new Map(
    upgrades.flatMap(([, name = '', to = '']) => (isSelected(name) ? [[name, to] as const] : [])),
  );
  const selected = [...installed.keys()].filter(isSelected);
  const held = (await query('apt-mark', 'showhold')).split('\n');
  const policies = selected.length === 0 ? '' : await query('apt-cache', 'policy', ...selected);
  const unapplied = policies.split(/^(?=\S)/m).flatMap((policy) => {
    const [, name] = /^(\S+):\n/.exec(policy) ?? [];
    if (name === undefined) return [];
    const reason = obstacleOf(name, policy, pending.has(name), held.includes(name));
    return reason === undefined ? [] : [{ name, reason }];
  });
  const installsKernel = KERNEL.test(all) && (await includesKernel(query, [...pending.keys()]));
  return { pending, unapplied, needsNames: false, installsKernel };
}

/** A kernel is a new dependency of a selected package, so only apt knows whether it is included. */
async function includesKernel(query: Query, names: readonly string[]): Promise<boolean> {
  if (names.length === 0) return false;
  const words = ['--simulate', '--only-upgrade', 'install', '--', ...names];
  return KERNEL.test(await query('apt-get', ...words));
}

function obstacleOf(
  name: string,
  policy: string,
  isPending: boolean,
  isHeld: boolean,
): string | undefined {
  const versions = versionsOf(policy);
  const candidateVersion = /^ {2}Candidate: (\S+)/m.exec(policy)?.[1];
  const candidate = versions.find(({ version }) => version === candidateVersion);
  // The table starts with the latest version.
  const newer = versions.slice(
    0,
    Math.max(
      0,
      versions.findIndex((one) => one.isInstalled),
    ),
  );
  const at = candidate === undefined ? -1 : newer.indexOf(candidate);
  if (candidate !== undefined && at !== -1 && !isPending) {
    const { version, isPhased } = candidate;
    if (isHeld) return `Held. To install version ${version}, run "apt-mark unhold ${name}".`;
    if (isPhased) return phasedText(name, version);
    const command = `apt-get --simulate install ${name}`;
    return `Kept back by a dependency of ${version}. Run "${command}" to see which.`;
  }
  // Backports and other releases have newer versions that are not meant as updates.
  const passed = (at === -1 ? newer : newer.slice(0, at)).find(
    (one) => one.sourcePriority >= DEFAULT_PRIORITY && (one.hasPin || candidate?.hasPin),
  );
  if (passed === undefined) return undefined;
  if (passed.isPhased) return phasedText(name, passed.version);
  return `Pinned below ${passed.version}. Review "apt-cache policy ${name}".`;
}

function phasedText(name: string, version: string): string {
  return `Phased: ${version} is not yet released to this host. Wait, or run "apt-get install ${name}".`;
}

function versionsOf(policy: string): Version[] {
  const rows = policy.matchAll(/^ (\*{3}| {3}) (\S+) (-?\d+)(.*)((?:\n {6,}-?\d+ .*)*)/gm);
  return [...rows].map(([, mark, version = '', priority, note = '', sources = '']) => {
    const sourcePriority = Math.max(...(sources.match(/^ +-?\d+/gm) ?? []).map(Number));
    return {
      version,
      sourcePriority,
      isInstalled: mark === '***',
      isPhased: note.includes('phased'),
      hasPin: Number(priority) !== sourcePriority,
    };
  });
}

/**
 * The packages of the kernels that `apt upgrade` would remove, unless the host turns that off. apt
 * keeps the running and the newest kernel, and those that are held or were installed manually.
 */
export async function unusedKernels(query: Query, running: string): Promise<string[]> {
  const key = 'APT::Get::AutomaticRemove';
  const set = await query('apt-config', 'shell', 'ALL', `${key}/b`, 'OWN', `${key}::Kernels/b`);
  if ((/OWN='(\w+)'/.exec(set) ?? /ALL='(\w+)'/.exec(set))?.[1] === 'false') return [];
  const options = ['-o', `${key}=0`, '-o', `${key}::Kernels=1`];
  const text = await query('apt-get', '--simulate', ...options, 'remove');
  const names = [...text.matchAll(/^(?:Remv|Purg) (\S+)/gm)].map(([, name = '']) => name);
  const isOldKernel = (name: string) => /-\d+\.\d+/.test(name) && !name.endsWith(`-${running}`);
  return names.every(isOldKernel) && !/^Inst /m.test(text) ? names : [];
}
