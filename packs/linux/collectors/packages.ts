import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import { fact, gauge } from '@/agent/collectors/shape';
import { installedPackages, managerOf, packageDatabase } from '../package-database';

/** About 12,000 packages. */
const LIST_BYTES_MAX = 500_000;

/**
 * Lists packages for comparison across hosts and time. Sources: the database of dpkg, rpm, apk
 * or pacman, reread when the mtime changes.
 */
export default defineCollector({
  name: 'packages',
  summary: 'Installed packages and their versions.',
  intervalMs: 60_000,
  timeoutMs: 60_000,
  shape: {
    count: gauge('count', 'Packages installed.'),
    manager: fact<string>('The package manager: dpkg, rpm, apk or pacman.'),
    installed: fact<string[]>('Package names and versions, sorted by name, up to the size limit.'),
    truncated: fact<boolean>('True if the list exceeds the size limit.'),
  },
  async collect({ host, signal }) {
    const file = packageDatabase(host);
    if (file === undefined) return notEligible('no dpkg, rpm, apk or pacman database found');
    const packages = await installedPackages(host, file, signal);
    const count = packages.length;
    const installed = withinBytes(packages, LIST_BYTES_MAX);
    const truncated = installed.length < count;
    return { kind: 'data', data: { count, manager: managerOf(file), installed, truncated } };
  },
});
