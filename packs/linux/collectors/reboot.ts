import { z } from 'zod';
import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { compareDebVersions } from '@/common/base/package-versions/deb-version';
import { detectContainer } from '../virtualisation/container';

const MODULES = '/lib/modules';
const FLAGS = ['/run/reboot-required', '/run/reboot-needed', '/run/ostree/staged-deployment'];
const MICROCODE = [
  { name: 'intel-microcode', vendor: 'GenuineIntel' },
  { name: 'amd64-microcode', vendor: 'AuthenticAMD' },
];

/** Sources: the flag files of Debian, SUSE and CoreOS, the installed kernels, and dpkg's file lists. */
export default defineCollector({
  name: 'reboot',
  summary: 'Updates that require a reboot.',
  intervalMs: 60_000,
  shape: { reasons: fact<string[]>('Reasons to reboot. Empty if there are none.') },
  async collect({ host, memory }) {
    if (detectContainer(host) !== 'none')
      return notEligible('a container has no kernel of its own');
    const isFromThisBoot = bootChanges(host, memory);
    const reasons = [
      ...FLAGS.filter((path) => host.exists(path)).map((path) => `${path} exists`),
      ...newKernels(host, isFromThisBoot).map((name) => `kernel ${name} is installed`),
      ...replacedPackages(host, isFromThisBoot).map((name) => `${name} was updated`),
    ];
    if (reasons.length === 0 && !host.exists(MODULES))
      return notEligible(`no kernels found in ${MODULES}`);
    return { kind: 'data', data: { reasons } };
  },
});

/** A newer kernel that was already installed at boot was not selected, so a reboot would not load it. */
function newKernels(host: Host, isFromThisBoot: IsFromThisBoot): string[] {
  return host
    .list(MODULES)
    .filter(
      (name) => isNewer(name, host.release) && isFromThisBoot(`${MODULES}/${name}/modules.dep`),
    );
}

/** Debian's revisions differ only after the numbers: `6.12.90+deb13.1-amd64`. */
function isNewer(release: string, running: string): boolean {
  const order = compareDebVersions(numbersIn(release), numbersIn(running));
  if (order !== 0) return order > 0;
  return flavourOf(release) === flavourOf(running) && compareDebVersions(release, running) > 0;
}

/** `-cloud-amd64` or `+debug`. */
function flavourOf(release: string): string {
  return /(?:-[a-z]\w*)+$|\+\w+$/.exec(release)?.[0] ?? '';
}

/** Files keep their build time, but dpkg rewrites a package's file list when it unpacks it. */
function replacedPackages(host: Host, isFromThisBoot: IsFromThisBoot): string[] {
  const isReplaced = (name: string) => isFromThisBoot(`/var/lib/dpkg/info/${name}.list`);
  const { release } = host;
  const kernels = [
    ...[`linux-image-${release}`, `linux-image-${release}-unsigned`],
    ...[`linux-image-unsigned-${release}`, `proxmox-kernel-${release}-signed`],
  ];
  const microcode = MICROCODE.filter(({ name }) => isReplaced(name)).filter(({ vendor }) => {
    const cpu = host.tryText('/proc/cpuinfo') ?? '';
    // A guest cannot load microcode.
    return cpu.includes(vendor) && !/^flags.* hypervisor\b/m.test(cpu);
  });
  return [...kernels.filter(isReplaced), ...microcode.map(({ name }) => name)];
}

type IsFromThisBoot = (path: string) => boolean;

const verdicts = z.object({ bootId: z.string(), files: z.record(z.string(), z.boolean()) });

/** A clock step moves the kernel's boot time, so each version of a file is judged once per boot. */
function bootChanges(host: Host, memory: CollectorMemory): IsFromThisBoot {
  const bootId = host.tryText('/proc/sys/kernel/random/boot_id')?.trim() ?? '';
  return (path) => {
    const modifiedMs = host.modifiedMs(path);
    if (modifiedMs === undefined) return false;
    const saved = memory.get('reboot', verdicts);
    const files = bootId !== '' && saved?.bootId === bootId ? saved.files : {};
    const key = `${path} ${modifiedMs}`;
    files[key] ??= isAfterBoot(host, modifiedMs);
    memory.set('reboot', { bootId, files });
    return files[key];
  };
}

/** A time in the future comes from a wrong clock, and no reboot would clear it. */
function isAfterBoot(host: Host, modifiedMs: number): boolean {
  if (modifiedMs > host.wallMs()) return false;
  return modifiedMs > Number(/^btime (\d+)/m.exec(host.tryText('/proc/stat') ?? '')?.[1]) * 1_000;
}

/** `5.14.0.427.13` for `5.14.0-427.13.el9.x86_64`. */
function numbersIn(release: string): string {
  return /^\d+(?:[.-]\d+)*/.exec(release)?.[0].replaceAll('-', '.') ?? '0';
}
