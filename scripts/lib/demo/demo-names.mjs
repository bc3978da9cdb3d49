/**
 * The names and zones of demo agents.
 * @typedef {{ name: string, zone: string, groups: readonly string[] }} DemoName
 */

export const SITE_ZONE = 'paris';

/** Nested zones, parents first. */
export const DEMO_ZONES = [
  { name: SITE_ZONE, note: 'Primary site: the shop', parent: 'default' },
  { name: 'lyon', note: 'Secondary site', parent: 'default' },
  { name: 'lab', note: 'Staging for Paris', parent: SITE_ZONE },
];

/** The shop's nodes. The group `demo` identifies demo nodes on every page. */
const SITE = [
  { name: 'lb-1', zone: SITE_ZONE, groups: ['balancer', 'demo'] },
  { name: 'web-1', zone: SITE_ZONE, groups: ['web', 'canary', 'demo'] },
  { name: 'web-2', zone: SITE_ZONE, groups: ['web', 'demo'] },
  { name: 'web-3', zone: SITE_ZONE, groups: ['web', 'demo'] },
];

export const SITE_SIZE = SITE.length;

const PLACES = [SITE_ZONE, 'lyon', 'lab'];
const SORTS = [
  { word: 'db', groups: ['db', 'storage'] },
  { word: 'cache', groups: ['cache'] },
  { word: 'queue', groups: ['queue', 'backend'] },
  { word: 'worker', groups: ['worker', 'backend'] },
];

/**
 * The shop's nodes, then others such as `db-lyon-1`.
 * @param {number} count
 * @returns {DemoName[]}
 */
export function demoNames(count) {
  /** @type {Map<string, number>} */
  const used = new Map();
  const others = Array.from({ length: Math.max(count - SITE_SIZE, 0) }, (_, index) => {
    // One node in five is in the lab zone.
    const zone = PLACES[index % 5 === 4 ? 2 : index % 2] ?? SITE_ZONE;
    const sort = SORTS[Math.floor(index / 2) % SORTS.length] ?? { word: 'db', groups: ['db'] };
    const stem = `${sort.word}-${zone}`;
    const number = (used.get(stem) ?? 0) + 1;
    used.set(stem, number);
    return { name: `${stem}-${number}`, zone, groups: [...sort.groups, 'demo'] };
  });
  return [...SITE.slice(0, count), ...others];
}

/**
 * Linux routes all of 127.0.0.0/8 to loopback, so each agent can have its own address.
 * @param {number} index the position in `demoNames`
 * @returns {string}
 */
export function demoHost(index) {
  return process.platform === 'linux' ? `127.0.1.${index + 1}` : '127.0.0.1';
}
