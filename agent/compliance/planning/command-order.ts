import type { Commands } from '../applying/pending-commands';
import { controlsService, effectsOf } from './post-command';

/** A command and those who asked for it. */
export interface SharedCommand<Owner> {
  readonly words: readonly string[];
  readonly owners: readonly Owner[];
}

/**
 * The next command of several lists, chosen so that each list keeps its order and a command that
 * several contain runs once. Services are reloaded as late as possible.
 */
export function nextCommand<Owner>(
  lists: ReadonlyMap<Owner, Commands>,
): SharedCommand<Owner> | undefined {
  const heads = [...lists.values()].flatMap((list) => list.slice(0, 1));
  const tails = [...lists.values()].flatMap((list) => list.slice(1));
  const rank = (words: readonly string[]): number =>
    4 * Number(tails.some((later) => covers(later, words))) +
    2 * Number(heads.some((wider) => covers(wider, words) && !covers(words, wider))) +
    Number(controlsService(words));
  const ranks = heads.map(rank);
  const words = heads[ranks.indexOf(Math.min(...ranks))];
  if (words === undefined) return undefined;
  const served = [...lists].filter(([, [head]]) => head !== undefined && covers(words, head));
  return { words, owners: served.map(([owner]) => owner) };
}

/** All commands of these lists, in the order in which they would run. */
export function commandOrder<Owner>(lists: ReadonlyMap<Owner, Commands>): SharedCommand<Owner>[] {
  const left = new Map(lists);
  const ordered: SharedCommand<Owner>[] = [];
  for (let next = nextCommand(left); next !== undefined; next = nextCommand(left)) {
    ordered.push(next);
    for (const owner of next.owners) left.set(owner, left.get(owner)?.slice(1) ?? []);
  }
  return ordered;
}

const EFFECTS = new WeakMap<readonly string[], readonly string[]>();

/** Whether the first command does all that the second does. */
function covers(words: readonly string[], other: readonly string[]): boolean {
  for (const each of [words, other]) if (!EFFECTS.has(each)) EFFECTS.set(each, effectsOf(each));
  return EFFECTS.get(other)?.every((effect) => EFFECTS.get(words)?.includes(effect)) === true;
}
