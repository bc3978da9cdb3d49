import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { compareDebVersions } from '../debian/deb-version';
import { detectContainer } from '../virtualisation/container';

const MODULES = '/lib/modules';
const FLAGS = ['/run/reboot-required', '/run/reboot-needed', '/run/ostree/staged-deployment'];

/** Sources: the flag files of Debian, SUSE and CoreOS, and the installed kernels. */
export default defineCollector({
  name: 'reboot',
  summary: 'Updates that require a reboot.',
  intervalMs: 60_000,
  shape: { reasons: fact<string[]>('Reasons to reboot. Empty if there are none.') },
  async collect({ host }) {
    if (detectContainer(host) !== 'none')
      return notEligible('a container has no kernel of its own');
    const reasons = [
      ...FLAGS.filter((path) => host.exists(path)).map((path) => `${path} exists`),
      ...newKernels(host).map((name) => `kernel ${name} is installed`),
    ];
    if (reasons.length === 0 && !host.exists(MODULES))
      return notEligible(`no kernels found in ${MODULES}`);
    return { kind: 'data', data: { reasons } };
  },
});

/** A newer kernel that was already installed at boot was not selected, so a reboot would not load it. */
function newKernels(host: Host): string[] {
  const bootMs = Number(/^btime (\d+)/m.exec(host.tryText('/proc/stat') ?? '')?.[1]) * 1_000;
  return host
    .list(MODULES)
    .filter(
      (name) =>
        compareDebVersions(numbersIn(name), numbersIn(host.release)) > 0 &&
        (host.modifiedMs(`${MODULES}/${name}/modules.dep`) ?? 0) > bootMs,
    );
}

/** `5.14.0.427.13` for `5.14.0-427.13.el9.x86_64`. */
function numbersIn(release: string): string {
  return /^\d+(?:[.-]\d+)*/.exec(release)?.[0].replaceAll('-', '.') ?? '0';
}
