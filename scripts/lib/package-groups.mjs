// Splits package.json and its lock file into groups that npm can install independently.

/** @typedef {'dashboard' | 'server' | 'tools'} Group */
/** @typedef {Readonly<Record<string, string>>} Versions */
/**
 * @typedef {object} LockEntry
 * @property {string} [name] only if it differs from the directory's name
 * @property {string} [version]
 * @property {string} [resolved]
 * @property {string} [integrity]
 * @property {boolean} [inBundle]
 * @property {Versions} [dependencies]
 * @property {Versions} [devDependencies]
 * @property {Versions} [optionalDependencies]
 * @property {Versions} [peerDependencies]
 * @property {Readonly<Record<string, { optional?: boolean }>>} [peerDependenciesMeta]
 */
/** @typedef {{ packages: Readonly<Record<string, LockEntry>> }} Lock entries by directory */

/** Used only by tests and linters. */
const TOOLS = [
  /^@(?:biomejs|opentelemetry|seriousme)\//,
  /^(?:ajv|axe-core|fast-check|knip|playwright-core|smtp-server|vite|vitest)$/,
];
/** Chosen to weigh about as much as the server group, in bytes and in files. */
const DASHBOARD = /^(?:next|lucide-react|tailwindcss|@tailwindcss\/postcss|typescript)$/;

/**
 * @param {string} name a direct dependency
 * @returns {Group}
 */
export function groupOf(name) {
  if (TOOLS.some((pattern) => pattern.test(name))) return 'tools';
  return DASHBOARD.test(name) ? 'dashboard' : 'server';
}

/**
 * The package.json and lock file of one group. Every package keeps its directory, version and
 * checksum, so that the installed groups can be merged.
 * @param {Group} group
 * @param {{ devDependencies: Versions }} manifest
 * @param {Lock} lock
 * @param {(name: string) => string} registryOf
 */
export function groupFiles(group, manifest, lock, registryOf) {
  const devDependencies = Object.fromEntries(
    Object.entries(manifest.devDependencies).filter(([name]) => groupOf(name) === group),
  );
  const packages = new Map([['', /** @type {LockEntry} */ ({ devDependencies })]]);
  // Iteration also visits the entries that the loop adds.
  for (const [from, dependent] of packages) {
    for (const name of dependenciesOf(dependent)) {
      const directory = locate(name, from, lock);
      const entry = lock.packages[directory];
      if (entry !== undefined) packages.set(directory, withAddress(name, entry, registryOf));
    }
  }
  return {
    manifest: { ...manifest, devDependencies },
    lock: { ...lock, packages: Object.fromEntries(packages) },
  };
}

/** @param {LockEntry} entry */
function dependenciesOf(entry) {
  const { dependencies, devDependencies, optionalDependencies, peerDependencies = {} } = entry;
  return [
    ...Object.keys({ ...dependencies, ...devDependencies, ...optionalDependencies }),
    ...Object.keys(peerDependencies).filter(
      (name) => !entry.peerDependenciesMeta?.[name]?.optional,
    ),
  ];
}

/**
 * Finds a package the way Node does.
 * @param {string} name
 * @param {string} from the directory of the dependent package
 * @param {Lock} lock
 * @returns {string}
 */
function locate(name, from, lock) {
  if (from === '') return `node_modules/${name}`;
  const nested = `${from}/node_modules/${name}`;
  if (nested in lock.packages) return nested;
  return locate(name, from.slice(0, Math.max(0, from.lastIndexOf('/node_modules/'))), lock);
}

/**
 * The lock file names no registry. Without an address, npm first downloads the list of all
 * versions of the package, which is 150 MB for all of them.
 * @param {string} alias
 * @param {LockEntry} entry
 * @param {(name: string) => string} registryOf
 * @returns {LockEntry}
 */
function withAddress(alias, entry, registryOf) {
  if (entry.resolved !== undefined || entry.inBundle) return entry;
  const name = entry.name ?? alias;
  const file = `${name.split('/').at(-1)}-${entry.version}.tgz`;
  return { ...entry, resolved: `${registryOf(name).replace(/\/$/, '')}/${name}/-/${file}` };
}
