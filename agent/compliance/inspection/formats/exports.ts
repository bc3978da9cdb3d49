import { canonicalPath, unescapeOctal } from './fstab';

export interface ExportClient {
  readonly name: string;
  /** Options that differ from the defaults, in canonical order. */
  readonly options: readonly string[];
}

interface ExportEntry {
  /** The text of the entry, including continuation lines. */
  readonly source: string;
  readonly directory: string;
  readonly clients: readonly ExportClient[];
}

const DEFAULTS = new Set([
  '',
  'ro',
  'sync',
  'secure',
  'root_squash',
  'no_all_squash',
  'no_subtree_check',
  'wdelay',
  'hide',
  'nocrossmnt',
  'secure_locks',
  'acl',
  'anonuid=65534',
  'anongid=65534',
  'sec=sys',
]);
const OPPOSITES = new Map([
  ['ro', 'rw'],
  ['async', 'sync'],
]);

/** Parses exports(5) or etab. Comments and blank lines are entries without an absolute directory. */
export function parseExports(text: string): ExportEntry[] {
  const sources: string[] = text.match(/(?:"[^"\n]*"|(?<!\S)#[^\n]*|\\\n|[^\n])+\n?|\n/g) ?? [];
  return sources.map((source) => {
    const tokens: string[] = source.replaceAll('\\\n', ' ').match(/#[^\n]*|(?:"[^"]*"|\S)+/g) ?? [];
    const [path = '', ...words] = tokens.filter((token) => !token.startsWith('#'));
    return {
      source: source.replace(/\n$/, ''),
      directory: canonicalPath(unescapeOctal(path.replaceAll('"', ''))),
      clients: clientsOf(words),
    };
  });
}

function clientsOf(words: readonly string[]): ExportClient[] {
  const clients: ExportClient[] = [];
  let defaults = '';
  for (const word of words) {
    const [name = '', options = ''] = word.split(/[()]/);
    if (word.startsWith('-')) defaults += `,${word.slice(1)}`;
    // Options without a name, as in `host (rw)`, export to everyone.
    else
      clients.push({
        name: canonicalClient(name || '*'),
        options: optionsOf(`${defaults},${options}`),
      });
  }
  return clients.length > 0 ? clients : [{ name: '*', options: optionsOf(defaults) }];
}

function canonicalClient(name: string): string {
  return name.startsWith('@') ? name : name.toLowerCase();
}

function optionsOf(text: string): string[] {
  // Options apply to the security flavour before them, so their order matters.
  if (/sec=(?!sys(?:,|$))/.test(text)) return [text];
  const byName = new Map<string, string>();
  for (const option of text.split(',')) {
    byName.set(OPPOSITES.get(option) ?? option.replace(/^(?:no_?|in)|=.*/g, ''), option);
  }
  return [...byName.values()].filter((option) => !DEFAULTS.has(option)).sort();
}

/** Networks, wildcards and netgroups. When several match a host, the first one applies. */
export function isClientGroup({ name }: ExportClient): boolean {
  return /[/*?@]/.test(name);
}

/** Equal for client lists that grant the same access. */
export function canonicalClients(clients: readonly ExportClient[]): string {
  const textOf = ({ name, options }: ExportClient) => `${name}(${options.join()})`;
  const unique = clients.filter(
    ({ name }, index) => clients.findIndex((each) => each.name === name) === index,
  );
  const hosts = unique.filter((client) => !isClientGroup(client));
  return [...hosts.map(textOf).sort(), ...unique.filter(isClientGroup).map(textOf)].join(' ');
}
