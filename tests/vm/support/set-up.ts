import { existsSync } from 'node:fs';
import type { TestProject } from 'vitest/node';
import { canRunHosts } from '../../hosts/support/can-run-hosts';
import { agentPackages, installedServer } from '../../package/support/built-packages';
import { diskImages } from './disk-image';
import { releasedPackage } from './released-package';

export const canRunGuests =
  canRunHosts && ['/usr/bin/qemu-system-x86_64', '/dev/net/tun'].every((path) => existsSync(path));

/** Global setup: builds what the guests share, before they start side by side. */
export default async function setup(project: TestProject): Promise<void> {
  if (!canRunGuests) return;
  const { packages, tarball } = project.getProvidedContext();
  await installedServer(packages, tarball);
  await agentPackages(packages);
  await releasedPackage(packages);
  await diskImages();
}
