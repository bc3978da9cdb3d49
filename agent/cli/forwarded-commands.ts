/** Server commands and groups that also work without the word `server`. */
const FORWARDED: readonly string[] = [
  'nodes',
  'monitors',
  'packs push',
  'packs preview',
  'packs pull',
  'packs history',
  'packs nodes',
  'packs policy',
  'packs record',
  'packs rollback',
  'packs rollout',
  'packs secrets',
  'patch pending',
  'patch run',
  'patch runs',
  'patch show',
  'patch cancel',
  'patch resume',
  'patch retry',
  'patch release',
];

/** The arguments for the server program; undefined for agent commands. */
export function wordsForServer(words: readonly string[]): readonly string[] | undefined {
  const [first = '', ...rest] = words;
  const [second = ''] = rest;
  if (first === 'server') return rest;
  if (first === 'nodes' && second === 'list') return [first, ...rest.slice(1)];
  const isListing = second === '' || (second.startsWith('-') && !['--help', '-h'].includes(second));
  if (first === 'monitors' && isListing) return [first, 'list', ...rest];
  const isScoped = rest.some((word) => word === '--scope' || word.startsWith('--scope='));
  if (first === 'packs' && isScoped) return words;
  return FORWARDED.includes(first) || FORWARDED.includes(`${first} ${second}`) ? words : undefined;
}
