// Builds what several test files share, before the queue runs them side by side without a network.
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { debianRoot, ROOT_KINDS } from '../hosts/support/debian-root';
import { otherRoot } from '../hosts/support/other-root';
import { agentPackages, installedServer } from '../package/support/built-packages';
import { pack } from '../package/support/pack';
import buildReleases from '../upgrade/support/build-release';

async function buildRoots(): Promise<void> {
  if (!canRunHosts) return;
  for (const kind of ROOT_KINDS) await debianRoot(kind);
  await otherRoot();
}

const packages = String(process.env.OPSBRO_TEST_PACKAGES);

const PREPARATIONS = {
  roots: buildRoots,
  releases: buildReleases,
  tarball: async () => installedServer(packages, await pack(packages)),
  packages: async () => canRunHosts && agentPackages(packages),
};

await PREPARATIONS[process.argv[2] as keyof typeof PREPARATIONS]();
