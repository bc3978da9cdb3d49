/**
 * The names and zones of demo agents.
 * @typedef {{ name: string, zone: string, groups: readonly string[] }} DemoName
 */

/** Nested zones. The local agent is in the root zone. */
export const DEMO_ZONES = [
  { name: 'default', note: '', parent: null },
  { name: 'paris', note: 'Primary site: shop and databases', parent: 'default' },
  { name: 'lyon', note: 'Secondary site', parent: 'default' },
  { name: 'lab', note: 'Staging for Paris', parent: 'paris' },
];

const PLACES = ['paris', 'lyon', 'lab'];
const SORTS = [
  { word: 'web', groups: ['web', 'frontend'] },
  { word: 'db', groups: ['db', 'storage'] },
  { word: 'cache', groups: ['cache'] },
  { word: 'queue', groups: ['queue', 'backend'] },
  { word: 'shop', groups: ['shop', 'backend'] },
];

/**
 * Realistic names, such as `web-paris-1` and `db-lyon-1`.
 * @param {number} count
 * @returns {DemoName[]}
 */
export function demoNames(count) {
  /** @type {Map<string, number>} */
  const used = new Map();
  return Array.from({ length: count }, (_, index) => {
    // One node in five is in the lab zone.
    const zone = PLACES[index % 5 === 4 ? 2 : index % 2] ?? 'paris';
    const sort = SORTS[Math.floor(index / 2) % SORTS.length] ?? { word: 'web', groups: ['web'] };
    const stem = `${sort.word}-${zone}`;
    const number = (used.get(stem) ?? 0) + 1;
    used.set(stem, number);
    // The extra group identifies demo nodes on every page.
    return { name: `${stem}-${number}`, zone, groups: [...sort.groups, 'demo'] };
  });
}
