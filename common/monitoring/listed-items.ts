import type { Language } from '@/common/expression/parser';
import { findIn, type RootScope } from '@/common/expression/scope';
import { Dict, itemsOf, kindOf, Missing, Numeral, type Value } from '@/common/expression/values';
import { ITEM_LIMITS } from './check';

/** One entry in the value of `for_each`. */
export interface ListedItem {
  readonly name: string;
  readonly value: Value;
}

/** What the agent has learned about an item. */
export interface ItemMemory {
  /** It was in the check's first list. */
  readonly isInitial: boolean;
  readonly seenMs: number;
  readonly isRemembered: boolean;
  /** Its value at its last OK result. */
  readonly lastOk?: Value;
}

export const NEW_ITEM: ItemMemory = { isInitial: false, seenMs: 0, isRemembered: false };

/** Adds `{{item.…}}`. */
export function withItemRoot(language: Language): Language {
  return { ...language, roots: new Set([...language.roots, 'item']) };
}

/** Reads a mapping, a list of names, or a list of mappings with a `name`. */
export function listedItems(list: Value): readonly ListedItem[] | Missing {
  if (list instanceof Missing) return list;
  const pairs =
    list instanceof Dict
      ? [...list.entries.values()]
      : itemsOf(list)?.map((value) => [value, value] as const);
  if (pairs === undefined)
    return new Missing(`for_each: expected a list or a mapping, found ${kindOf(list)}`);
  const items: ListedItem[] = [];
  for (const [key, value] of pairs) {
    const name = nameOf(key, value);
    if (name === '' || (typeof name !== 'string' && typeof name !== 'number')) {
      return new Missing(
        `for_each, entry ${items.length + 1}: expected a name, or a mapping with the key name`,
      );
    }
    items.push({ name: boundedName(String(name)), value });
  }
  return items;
}

function nameOf(key: Value, value: Value): Value {
  const name = (value instanceof Dict ? value.entries.get('sname')?.[1] : undefined) ?? key;
  return name instanceof Numeral ? name.text : name;
}

/** The item that this one is a finding of, from its field `parent_item`. */
export function parentOf(item: ListedItem): string | undefined {
  const name = fieldOf(item, 'parent_item');
  return name === undefined ? undefined : boundedName(name);
}

/** The systemd unit that this item is a part of, from its field `item_unit`. */
export function unitOf(item: ListedItem): string | undefined {
  return fieldOf(item, 'item_unit');
}

/** Why a skipped item has no result yet, from its field `pending_reason`. */
export function pendingReasonOf(item: ListedItem): string | undefined {
  return fieldOf(item, 'pending_reason');
}

/** Whether it stands for items that could not be listed, from its field `is_list`. */
export function standsForList({ value }: ListedItem): boolean {
  return value instanceof Dict && value.entries.get('sis_list')?.[1] === true;
}

/** Starts an output with the item's name, unless it mentions that or the field `item_title`. */
export function itemOutput(item: ListedItem, output: string): string {
  const text = output.slice(0, ITEM_LIMITS.outputLength);
  const isNamed = [item.name, fieldOf(item, 'item_title')].some(
    (name) => name && mentions(text, name),
  );
  return (isNamed ? text : `${item.name}: ${text}`).slice(0, ITEM_LIMITS.outputLength);
}

/** Whether the name appears as a whole word. */
function mentions(text: string, name: string): boolean {
  const parts = text.split(name);
  return parts
    .slice(1)
    .some((after, at) => !/\w/.test(`${parts[at]?.at(-1) ?? ''}${after[0] ?? ''}`));
}

function fieldOf({ value }: ListedItem, key: string): string | undefined {
  const found = value instanceof Dict ? value.entries.get(`s${key}`)?.[1] : undefined;
  return typeof found === 'string' ? found : undefined;
}

/** A checksum distinguishes long names with the same beginning. */
function boundedName(name: string): string {
  const line = name.replace(/\p{Cc}/gu, ' ');
  if (line.length <= ITEM_LIMITS.nameLength) return line;
  let sum = 0;
  for (let at = 0; at < line.length; at++) sum = (Math.imul(sum, 31) + line.charCodeAt(at)) >>> 0;
  return `${line.slice(0, ITEM_LIMITS.nameLength - 9)}…${sum.toString(16)}`;
}

/** `{{item.…}}`: the item's own fields, its name and value, and what was learned. */
export function itemScope({ name, value }: ListedItem, memory: ItemMemory = NEW_ITEM): RootScope {
  const builtIn = new Map<string, Value>([
    ['value', value],
    ['initial', memory.isInitial],
    ['seen_seconds', Math.floor(memory.seenMs / 1_000)],
    ['remembered', memory.isRemembered],
    ['last_ok', memory.lastOk ?? new Missing(`${name} has not been OK yet`)],
  ]);
  return {
    lookup({ segments }) {
      const [key = 'name', ...rest] = segments;
      if (key === 'name') return name;
      const isOwn = value instanceof Dict && value.entries.has(`s${key}`);
      const found = isOwn ? undefined : builtIn.get(key);
      return found === undefined ? findIn(value, segments, name) : findIn(found, rest, name);
    },
    origin: () => ({ source: `item ${name}` }),
  };
}
