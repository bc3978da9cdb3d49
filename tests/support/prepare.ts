// Builds what several test files share, before the queue runs them side by side without a network.
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { debianRoot, ROOT_KINDS } from '../hosts/support/debian-root';
import { newerRoot, otherRoot } from '../hosts/support/other-root';
import { agentPackages, installedServer } from '../package/support/built-packages';
import { pack } from '../package/support/pack';
import buildReleases from '../upgrade/support/build-release';
import { diskImages } from '../vm/support/disk-image';
import { releasedPackage } from '../vm/support/released-package';

async function buildRoots(): Promise<void> {
  if (!canRunHosts) return;
  for (const kind of ROOT_KINDS) await debianRoot(kind);
  await otherRoot();
  await newerRoot();
}

const packages = String(process.env.OPSBRO_TEST_PACKAGES);

const PREPARATIONS = {
  roots: buildRoots,
  releases: buildReleases,
  tarball: async () => installedServer(packages, await pack(packages)),
  images: async () => canRunHosts && Promise.all([diskImages(), releasedPackage(packages)]),
  packages: async () => canRunHosts && agentPackages(packages),
};

await PREPARATIONS[process.argv[2] as keyof typeof PREPARATIONS]();
