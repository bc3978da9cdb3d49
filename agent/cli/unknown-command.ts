import { nearest } from '@/common/base/nearest';
import { type CommandOutline, findOutline } from '@/common/node/cli/command-outline';

/** The error for a command line that matches no command, with the likeliest correction. */
export function unknownCommand(
  words: readonly string[],
  outlines: readonly CommandOutline[],
): string {
  const group = findOutline(outlines, words)?.path;
  const depth = group?.split(' ').length ?? 0;
  // Later words may be values, including secrets.
  const wanted = words
    .slice(0, Math.max(2, depth + 1))
    .filter((word, at) => at === 0 || !word.startsWith('-'))
    .join(' ');
  const onServer = findOutline(outlines, ['server', ...words])?.path ?? 'server';
  if (onServer.split(' ').length > depth + 1)
    return `Unknown command "${wanted}". It is a server command: run "opsbro ${onServer}".`;
  const known = outlines.filter(({ isHidden, aliasFor }) => !isHidden || aliasFor !== undefined);
  const paths = known.map(({ path }) => path);
  const near =
    nearest(wanted, paths) ?? (group === undefined ? nearest(words[0] ?? '', paths) : undefined);
  const current = known.find(({ path }) => path === near)?.aliasFor ?? near;
  const suggestion = current === undefined ? '' : ` Did you mean "opsbro ${current}"?`;
  const help = group === undefined ? 'help --all' : `${group} --help`;
  return `Unknown command "${wanted}".${suggestion} See "opsbro ${help}".`;
}
