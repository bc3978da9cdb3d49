import { truncationOf } from '@/agent/collectors/service/program-output';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';
import { linesOf } from './text-finding';

/** What decides whether packets reach a chain. */
export interface TableOutline {
  readonly isDormant: boolean;
  /** Only the program that created it can change it, as with firewalld 2.2 and newer. */
  readonly isOwned: boolean;
  /** The names of its chains, sets, maps and other objects. */
  readonly names: ReadonlySet<string>;
  readonly hooked: readonly string[];
  /** Those of them that filter packets for this host. */
  readonly inputs: readonly string[];
  /**
   * The verdicts of each chain in order, and of each verdict map under `@NAME`. One that follows a
   * match starts with `if`.
   */
  readonly verdicts: ReadonlyMap<string, readonly string[]>;
}

/** Omits matches, set elements and quoted text, so that a large table fits the output limit. */
const OUTLINE = String.raw`table=$(nft --stateless --terse list table "$1" "$2") || exit 1
maps=$(printf '%s\n' "$table" | sed -n 's/"[^"]*"//g; s/.*vmap @\([^ ]*\).*/\1/p' | sort -u)
for map in $maps; do
  table="$table
	chain @$map {
$(nft --stateless list map "$1" "$2" "$map")" || exit 1
done
printf '%s\n' "$table" | sed 's/"[^"]*"/""/g' | grep -oE \
  -e '^	flags .*|^	[a-z][^{]* [{]|^		type [a-z]+ hook [a-z]+' \
  -e '^		(counter|log|accept|drop|return|reject|goto|jump)( .*)?$' \
  -e '(jump|goto|vmap) [^ ,{]+|vmap [{]| return( |,|$)' | uniq`;

/** Asks nft each time, because no cheaper input shows that a table has changed. */
export async function readTableOutline(
  [family = '', table = '']: readonly string[],
  { ask }: MachineView,
): Promise<TableOutline | { readonly reason: string }> {
  const exit = await ask(['sh', '-c', OUTLINE, 'sh', family, table], { isPrivileged: true });
  if (exit.is === 'failed' || exit.code !== 0) return { reason: failureOf(exit) };
  const reason = exit.stdout === '' ? failureOf(exit) : truncationOf(exit.stdout);
  return reason === undefined ? parseOutline(linesOf(exit.stdout)) : { reason };
}

function parseOutline(lines: readonly string[]): TableOutline {
  const names = new Set<string>();
  const hooks = new Map<string, string>();
  const verdicts = new Map<string, string[]>();
  let chain = '';
  for (const line of lines) {
    const [, kind, name] = /^\t([a-z ]+) (\S+) \{/.exec(line) ?? [];
    if (name !== undefined) names.add(name);
    if (name !== undefined && kind === 'chain') {
      chain = name;
      verdicts.set(chain, []);
    } else if (line.startsWith('\t\ttype ')) hooks.set(chain, line);
    else if (!/^\t[a-z]/.test(line)) verdicts.get(chain)?.push(verdictOf(line));
  }
  const isDormant = lines.some((line) => /^\tflags .*dormant/.test(line));
  const isOwned = lines.some((line) => /^\tflags .*owner/.test(line));
  const hooked = [...hooks.keys()];
  const inputs = hooked.filter((name) => hooks.get(name)?.endsWith(' input'));
  return { isDormant, isOwned, names, hooked, inputs, verdicts };
}

function verdictOf(line: string): string {
  return line.startsWith('\t') ? line.trim() : `if ${line.trim()}`;
}
