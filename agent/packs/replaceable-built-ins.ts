import { HISTORY_FUNCTION } from '@/common/expression/functions/history';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackPart } from './pack-part';
import type { PackEntry } from './pack-source';
import type { PackError } from './pack-tree';

// Custom packs may already use a name that became built in after release 1, so their definition
// takes precedence. The upgrade tests fail for a new built-in function that is not listed here.

export const REPLACEABLE_FUNCTIONS: ReadonlySet<string> = new Set([
  'agent_get_crashes',
  'agent_get_problems',
  'agent_get_reboots',
  'collectors_get_outages',
  HISTORY_FUNCTION,
  'compliance_get_rules',
  'compliance_get_violations',
  'filesize',
  'filestat',
  'handlers_get_results',
  'is_in_detected_group',
  'is_leader',
  'isexecutable',
  'isnewerthan',
  'lsdir',
  'service_health',
]);

/** The collectors of release 1. Every later one is replaceable. */
export const RESERVED_COLLECTORS: ReadonlySet<string> = new Set([
  'apache',
  'blockdevice',
  'cgroup',
  'configuration_files',
  'cpustats',
  'diskusage',
  'dmidecode',
  'dns',
  'docker',
  'grafana',
  'graphite',
  'haproxy',
  'http',
  'hypervisor',
  'interfaces',
  'iostats',
  'kernelstats',
  'loadaverage',
  'memcached',
  'memory',
  'mysql',
  'networktraffic',
  'nginx',
  'openports',
  'package_updates',
  'packages',
  'postgresql',
  'postgresql_databases',
  'pressure',
  'processes',
  'programs',
  'prometheus',
  'rabbitmq',
  'redis',
  'selinux',
  'sshd',
  'statsd',
  'system',
  'systemd_units',
  'tcp',
  'temperatures',
  'timezone',
  'tls',
]);

/** Removes each replaced collector, and the built-in definitions that expect its fields. */
export function withoutReplacedCollectors(
  parts: readonly PackPart[],
  warnings: PackError[],
): PackPart[] {
  const builtIn = parts.filter(({ level }) => level === 'core').flatMap(replaceableIn);
  const replacing = parts
    .filter(({ level }) => level !== 'core')
    .flatMap(replaceableIn)
    .filter(({ name, part }) =>
      builtIn.some((core) => core.name === name && !overloads(part, core.part)),
    );
  for (const { name, part, path } of replacing) {
    const message = `${path}: replaces the built-in collector ${name}, whose checks are not loaded; rename it to use both.`;
    warnings.push({ pack: part.name, level: part.level, path, message });
  }
  return parts.map((part) => {
    if (part.level !== 'core') return part;
    const files = part.directory.files.filter(
      (file) => !replacing.some(({ name }) => dependsOn(file, name)),
    );
    return { ...part, directory: { ...part.directory, files } };
  });
}

/** Removes the built-in checks that would call a custom function with the arguments of ours. */
export function withoutReplacedHistory(
  parts: readonly PackPart[],
  warnings: PackError[],
): readonly PackPart[] {
  const isReplacement = ({ name }: PackEntry): boolean => {
    const role = roleOf(name);
    return role.is === 'function' && role.name === HISTORY_FUNCTION;
  };
  const replacing = parts.flatMap(({ name: pack, level, directory }) =>
    directory.files.filter(isReplacement).map(({ path }) => {
      const message = `${path}: replaces the built-in function ${HISTORY_FUNCTION}, whose checks are not loaded; rename it to use both.`;
      return { pack, level, path, message };
    }),
  );
  if (replacing.length === 0) return parts;
  warnings.push(...replacing);
  return parts.map((part) => {
    if (part.level !== 'core') return part;
    const files = part.directory.files.filter(
      (file) => roleOf(file.name).is !== 'definition' || !file.text().includes(HISTORY_FUNCTION),
    );
    return { ...part, directory: { ...part.directory, files } };
  });
}

function replaceableIn(part: PackPart): { name: string; path: string; part: PackPart }[] {
  return part.directory.files.flatMap(({ name, path }) => {
    const role = roleOf(name);
    return role.is === 'collector' && !RESERVED_COLLECTORS.has(role.name)
      ? [{ name: role.name, path, part }]
      : [];
  });
}

/** An overload has no manifest, or a copy of the built-in one. */
function overloads({ name, manifest }: PackPart, core: PackPart): boolean {
  return (
    name === core.name && (manifest === undefined || manifest.summary === core.manifest?.summary)
  );
}

function dependsOn(file: PackEntry, collector: string): boolean {
  const role = roleOf(file.name);
  if (role.is === 'collector') return role.name === collector;
  return (
    role.is === 'definition' &&
    new RegExp(`(?:collector\\.|metric: )${collector}\\b`).test(file.text())
  );
}
