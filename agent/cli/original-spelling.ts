import { OVERLOAD_LEVELS } from '@/agent/packs/overload-location';

/** Command names of the original OpsBro and its specification, with their current names. */
const COMMAND_NAMES: Readonly<Record<string, string>> = {
  pack: 'packs',
  'deploy new': 'deploy',
  'deploy update': 'deploy --upgrade-only',
  'agent detect': 'gossip detect',
  'agent keygen': 'keygen',
  'agent internal show-threads': 'agent show-threads',
  'agent log list': 'agent list-follow-log',
  'agent log follow': 'agent follow-log',
  'agent windows': 'agent',
  'agent print uuid': 'agent print id',
};

const LEVELS = OVERLOAD_LEVELS.join('|');
/** Pack names contain no dots, so these forms are unambiguous. */
const LEVEL_PACK = new RegExp(`^(${LEVELS})\\.([^.]+)$`);
const LEVEL_PACK_KEY = new RegExp(`^(${LEVELS})\\.([^.]+)\\.(.+)$`);
const TO_LEVEL = new RegExp(`^--to-(?:level=)?(${LEVELS})$`);

/** Rewrites a command line of the original OpsBro. Any other is returned unchanged. */
export function withCurrentSpelling(words: readonly string[]): readonly string[] {
  const renamed = Object.entries(COMMAND_NAMES).reduce<readonly string[]>((current, [from, to]) => {
    const count = from.split(' ').length;
    return current.slice(0, count).join(' ') === from
      ? [...to.split(' '), ...current.slice(count)]
      : current;
  }, words);
  const [group, verb = '', ...rest] = renamed;
  if (group !== 'packs') return renamed;
  if (verb === 'parameters') return [group, verb, ...parameterWords(rest)];
  const isEdit = ['overload', 'promote', 'copy', 'delete', 'update', 'show'].includes(verb);
  return isEdit ? [group, verb, ...packWords(verb, rest)] : renamed;
}

/** `set local.nagios.enabled true` */
function parameterWords(words: readonly string[]): readonly string[] {
  const [verb = '', first = '', ...rest] = words;
  const [, level, pack = '', key = ''] = LEVEL_PACK_KEY.exec(first) ?? [];
  if (level === undefined) return words;
  return [verb, `--level=${level}`, ...(verb === 'get' ? ['--value'] : []), pack, key, ...rest];
}

/** `promote local.shinken --to-global` */
function packWords(verb: string, words: readonly string[]): readonly string[] {
  const targetFlag = verb === 'promote' ? '--to' : '--level';
  const [first = '', ...rest] = words.map((word) =>
    word === '--to-level' ? targetFlag : word.replace(TO_LEVEL, `${targetFlag}=$1`),
  );
  const [, level, pack = ''] = LEVEL_PACK.exec(first) ?? [];
  if (words.length === 0) return words;
  if (level === undefined) return [first, ...rest];
  // An overload applies above all lower levels, so its source level selects nothing.
  if (verb === 'overload' || verb === 'show') return [pack, ...rest];
  if (verb !== 'promote') return [pack, `--level=${level}`, ...rest];
  // A later --to replaces this default.
  return [pack, `--from=${level}`, `--to=${level === 'local' ? 'zone' : 'global'}`, ...rest];
}
