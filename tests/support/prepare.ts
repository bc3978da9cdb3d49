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

async function buildPackages(): Promise<void> {
  const packages = String(process.env.OPSBRO_TEST_PACKAGES);
  const tarball = await pack(packages);
  await installedServer(packages, tarball);
  if (canRunHosts) await agentPackages(packages);
}

const PREPARATIONS = { roots: buildRoots, packages: buildPackages, releases: buildReleases };

await PREPARATIONS[process.argv[2] as keyof typeof PREPARATIONS]();
