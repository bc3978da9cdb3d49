import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { column } from '../definitions/parameter-schemas';
import { unreadableFinding } from '../inspection/effective-access';
import { canonicalAddress } from '../inspection/formats/ip-address';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';

const FILE = '/etc/resolv.conf';
const SERVERS_MAX = 3;
const words = z.array(column).max(16).optional();

export const resolver = defineRuleType({
  name: 'resolver',
  summary: 'Sets DNS servers, unless another program manages /etc/resolv.conf.',
  proof:
    '/etc/resolv.conf is a regular file that every user can read and, by the rules of glibc, has these servers, domains and options. The servers are not queried, and nsswitch.conf may prefer another resolver.',
  parameters: z.strictObject({
    servers: z
      .array(z.union([z.ipv4(), z.ipv6()]))
      .min(1)
      .max(SERVERS_MAX)
      .describe('Name server addresses in order. At most three are used.'),
    search: words.describe('Search domains. Default: unchanged.'),
    options: words.describe('In resolv.conf(5) format, such as timeout:2. Default: unchanged.'),
  }),
  manages: (wanted) => pathClaims(FILE, { content: (text) => withSettings(text, wanted) }),
  async inspect(wanted, machine) {
    const finding = await textFinding({ file: FILE }, machine, (text) =>
      withSettings(text, wanted),
    );
    return finding.differences.length > 0 ? finding : unreadableFinding(FILE, machine);
  },
});

interface Settings {
  readonly servers: readonly string[];
  readonly search?: readonly string[] | undefined;
  readonly options?: readonly string[] | undefined;
}

function withSettings(text: string, { servers, search, options }: Settings): string {
  return withWords(text, {
    ...(search === undefined ? {} : { search: lineOf('search', search), domain: [] }),
    ...(options === undefined ? {} : { options: lineOf('options', options) }),
    nameserver: servers.map((server) => `nameserver ${server}`),
  });
}

function lineOf(word: string, values: readonly string[]): readonly string[] {
  return values.length === 0 ? [] : [`${word} ${values.join(' ')}`];
}

/** @param wanted replacement lines, by their first word */
function withWords(text: string, wanted: Readonly<Record<string, readonly string[]>>): string {
  const lines = linesOf(text);
  const others = lines.filter(
    (line) => !Object.hasOwn(wanted, line.trim().split(/\s/, 1)[0] ?? ''),
  );
  const edited = [...others, ...Object.values(wanted).flat()];
  return effectiveConfig(edited) === effectiveConfig(lines) ? text : joinLines(edited);
}

/** What glibc reads: it ignores indented lines, and a carriage return is part of the value. */
function effectiveConfig(lines: readonly string[]): string {
  const rows = lines
    .map((line) => line.replace(/[ \t]+$/, '').split(/[ \t]+/))
    .filter(({ length }) => length > 1);
  const rowsOf = (...keywords: string[]) =>
    rows.filter(([keyword = '']) => keywords.includes(keyword));
  const servers = rowsOf('nameserver').map(([, address = '']) => canonicalAddress(address));
  const [keyword, ...domains] = rowsOf('domain', 'search').at(-1) ?? [];
  const search = keyword === 'domain' ? domains.slice(0, 1) : domains;
  const options = new Map(
    rowsOf('options')
      .flatMap((row) => row.slice(1))
      .map((option) => [option.replace(/:.*/, ''), option]),
  );
  return JSON.stringify([
    servers.slice(0, SERVERS_MAX),
    search.join(' ').toLowerCase(),
    [...options.values()].sort(),
  ]);
}
