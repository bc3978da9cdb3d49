import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge } from '@/agent/collectors/shape';
import { readInstalledPackages, STATUS_FILE } from '../debian/installed-packages';
import { perHost } from '../per-host';

const APK_DATABASE = '/lib/apk/db/installed';

/** A collector's facts are limited to 64 KiB. A package needs about 25 characters. */
const LENGTH_MAX = 48_000;

/**
 * Lists packages for comparison across hosts and time. Sources: `/var/lib/dpkg/status` or the apk
 * database, reread when the mtime changes.
 */
export default defineCollector({
  name: 'packages',
  summary: 'Installed packages and their versions.',
  intervalMs: 300_000,
  shape: {
    count: gauge('count', 'Packages installed.'),
    installed: fact<string[]>('Package names and versions, sorted by name, up to the size limit.'),
  },
  async collect({ host }) {
    const file = [STATUS_FILE, APK_DATABASE].find((path) => host.exists(path));
    if (file === undefined) {
      return notEligible(`no package database: neither ${STATUS_FILE} nor ${APK_DATABASE} exists`);
    }
    const known = memory(host);
    const modifiedMs = host.modifiedMs(file);
    if (known.packages === undefined || known.modifiedMs !== modifiedMs) {
      known.packages = file === STATUS_FILE ? await fromDpkg(host) : fromApk(host.readText(file));
      known.modifiedMs = modifiedMs;
    }
    return {
      kind: 'data',
      data: { count: known.packages.length, installed: withinLength(known.packages) },
    };
  },
});

const memory = perHost<{ packages?: readonly string[]; modifiedMs?: number | undefined }>(
  () => ({}),
);

async function fromDpkg(host: Host): Promise<readonly string[]> {
  const { packages, architecture } = await readInstalledPackages(host);
  const own = `:${architecture}`;
  return [...packages]
    .map(
      ([key, { version }]) => `${key.endsWith(own) ? key.slice(0, -own.length) : key} ${version}`,
    )
    .sort();
}

/** @param text stanzas with `P:` and the name of a package, `V:` and its version, see apk-v2(5). */
export function fromApk(text: string): readonly string[] {
  return text
    .split('\n\n')
    .flatMap((stanza) => {
      const name = /^P:(.+)$/m.exec(stanza)?.[1];
      return name === undefined ? [] : [`${name} ${/^V:(.+)$/m.exec(stanza)?.[1] ?? ''}`.trim()];
    })
    .sort();
}

function withinLength(packages: readonly string[]): string[] {
  let length = 0;
  return packages.filter((one) => {
    length += one.length + 3;
    return length <= LENGTH_MAX;
  });
}
