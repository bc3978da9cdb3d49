import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import {
  defineCollector,
  missingConfiguration,
  notEligible,
  type Outcome,
} from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge, optional, type ValuesOf } from '@/agent/collectors/shape';
import { aptFreshness } from '../debian/list-dates';
import { LISTS_FOLDER } from '../debian/package-lists';
import { findPendingUpdates, type PendingUpdates } from '../debian/pending-updates';
import { perHost } from '../per-host';
import { certaintyOf } from '../updates/list-freshness';
import {
  apkUpdates,
  dnfUpdates,
  type QueriedUpdates,
  queryOn,
  type Update,
  zypperUpdates,
} from '../updates/query-updates';

const APK_DATABASE = '/lib/apk/db/installed';
const NAMES_MAX = 50;
/** About 4,000 updates. */
const LIST_BYTES_MAX = 450_000;

const SHAPE = {
  installed: gauge('count', 'Packages installed.'),
  pending: optional(
    gauge('count', 'Upgradable packages. Held and phased ones count only for security.'),
  ),
  security: optional(gauge('count', 'Packages with a security update.')),
  held: optional(gauge('count', 'Upgradable packages on hold.')),
  held_security: optional(fact<string[]>('Held packages with a security update.')),
  list_age_seconds: optional(gauge('seconds', 'Time since the oldest package list was refreshed.')),
  uncertainty: optional(fact<string>('Why security updates may be missing, and the fix.')),
  needs_setup: optional(fact<boolean>('True if the uncertainty is a set-up task, not a failure.')),
  unclassified: optional(fact<string[]>('Sources of updates that do not mark security updates.')),
  unmarked_origins: optional(
    fact<string[]>('Third-party apt origins that have updates, but do not mark security updates.'),
  ),
  reboot_required: optional(fact<boolean>('True if a reboot is required.')),
  reboot_packages: optional(fact<string[]>('Packages that require a reboot.')),
  updates: optional(fact<Update[]>('Pending updates, security updates first.')),
  truncated: optional(fact<boolean>('True if the list of updates exceeds the size limit.')),
  incomplete: optional(fact<boolean>('True if the counts exclude unreadable package lists.')),
  left_out: optional(fact<string[]>('Package lists that were skipped.')),
};

type Data = ValuesOf<typeof SHAPE>;

/**
 * Sources: the files of dpkg and apt, or a query of the cache of dnf, zypper or apk. Updates published
 * since the last refresh of the package lists are unknown.
 */
export default defineCollector({
  name: 'package_updates',
  summary: 'Pending package updates according to the local package lists.',
  intervalMs: 3_600_000,
  timeoutMs: 120_000,
  fix: 'Update the package lists: apt-get update, dnf makecache, zypper refresh or apk update.',
  shape: SHAPE,
  async collect({ host, parameters, signal }): Promise<Outcome<Data>> {
    if (host.exists(STATUS_FILE)) {
      const found = await rememberedUpdates(host, signal, parameters.texts('apt_security_origins'));
      if (found.lists > 0) return { kind: 'data', data: debian(host, found) };
      return missingConfiguration(
        `no apt package lists found in ${LISTS_FOLDER}`,
        'Update the package lists: apt-get update.',
      );
    }
    return queryManager(host, signal);
  },
});

async function queryManager(host: Host, signal: AbortSignal): Promise<Outcome<Data>> {
  if (host.exists('/run/ostree-booted')) return notEligible('this system is updated as an image');
  const query = queryOn(host, signal);
  const apk = host.tryText(APK_DATABASE);
  if (apk !== undefined) {
    const found = host.exists('/sbin/apk') ? await summarize(host, apkUpdates(host, query)) : {};
    return { kind: 'data', data: { installed: countApk(apk), ...found } };
  }
  const hasDnf = host.exists('/usr/bin/dnf');
  if (!hasDnf && !host.exists('/usr/bin/zypper'))
    return notEligible('none of dpkg, apk, dnf or zypper was found');
  const installed = (await query('rpm', '-qa', '--queryformat', '.')).length;
  const found = await summarize(host, (hasDnf ? dnfUpdates : zypperUpdates)(host, query));
  return { kind: 'data', data: { installed, ...found } };
}

async function summarize(
  host: Host,
  result: Promise<QueriedUpdates>,
): Promise<Omit<Data, 'installed'>> {
  try {
    const { updates, freshness, ...found } = await result;
    const certainty = certaintyOf(host, freshness, found.unclassified);
    return { pending: updates.length, ...found, ...certainty, ...listed(updates) };
  } catch (error) {
    return { incomplete: true, left_out: [error instanceof Error ? error.message : String(error)] };
  }
}

/** @param text stanzas with `P:` and the name of a package, see apk-v2(5). */
export function countApk(text: string): number {
  return text.match(/^P:/gm)?.length ?? 0;
}

interface Memory {
  fingerprint?: string;
  found?: PendingUpdates;
}

const memory = perHost<Memory>(() => ({}));

function debian(host: Host, found: PendingUpdates) {
  const installed = found.installed;
  const reboot = rebootState(host);
  if (found.readableLists === 0)
    return { installed, ...reboot, incomplete: true, left_out: [...found.leftOut] };
  const security = found.updates.filter((update) => update.security);
  const unclassified = [...found.unclassified];
  return {
    installed,
    pending: found.updates.length,
    security: security.length,
    held: found.held,
    ...(found.readableLists < found.lists && { incomplete: true }),
    unclassified: found.hasSecurityList ? [] : unclassified,
    ...(found.hasSecurityList && unclassified.length > 0 && { unmarked_origins: unclassified }),
    ...certaintyOf(host, aptFreshness(host), unclassified, 'apt_security_origins'),
    ...reboot,
    ...listed(found.updates),
    left_out: [...found.leftOut],
  };
}

/** Cached until the files change, because parsing the lists takes a second of CPU time. */
async function rememberedUpdates(
  host: Host,
  signal: AbortSignal,
  securityOrigins: readonly string[],
): Promise<PendingUpdates> {
  const known = memory(host);
  const fingerprint = [fingerprintOf(host), ...securityOrigins].join('\n');
  if (known.found === undefined || known.fingerprint !== fingerprint) {
    known.found = await findPendingUpdates(host, signal, securityOrigins);
    // A read error can be temporary, so an incomplete result is not cached.
    known.fingerprint = known.found.readableLists < known.found.lists ? '' : fingerprint;
  }
  return known.found;
}

function fingerprintOf(host: Host): string {
  const lists = host.list(LISTS_FOLDER).map((name) => `${LISTS_FOLDER}/${name}`);
  return [STATUS_FILE, ...lists].map((path) => `${path} ${host.modifiedMs(path)}`).join('\n');
}

/** Flag files left by updates that need a reboot. On most hosts both paths are the same file. */
function rebootState(host: Host) {
  const flag = ['/run/reboot-required', '/var/run/reboot-required'].find((path) =>
    host.exists(path),
  );
  if (flag === undefined) return { reboot_required: false, reboot_packages: [] };
  const packages = host.tryText(`${flag}.pkgs`)?.split('\n').filter(Boolean) ?? [];
  return { reboot_required: true, reboot_packages: [...new Set(packages)].slice(0, NAMES_MAX) };
}

function listed(all: readonly Update[]): Pick<Data, 'updates' | 'truncated' | 'held_security'> {
  const sorted = all.toSorted(
    (a, b) => Number(b.security) - Number(a.security) || (a.name < b.name ? -1 : 1),
  );
  const updates = withinBytes(sorted, LIST_BYTES_MAX);
  const held = sorted.flatMap(({ name, held }) => (held ? name : [])).slice(0, NAMES_MAX);
  const truncated = updates.length < all.length;
  return { updates, truncated, ...(held.length > 0 && { held_security: held }) };
}
