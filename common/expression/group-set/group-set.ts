/** Syntax tree of a node selector: `linux & !(db | zone::lan)`. */
export type GroupSet =
  | { readonly is: 'every-node' }
  | { readonly is: 'group'; readonly group: string }
  | { readonly is: 'not'; readonly operand: GroupSet }
  | { readonly is: 'and' | 'or'; readonly operands: readonly GroupSet[] };

/** Limits per expression. */
export const GROUP_SET_LIMITS = {
  /** Characters. */
  length: 1_024,
  /** Nesting of parentheses and negations. */
  depth: 50,
  /** Group names and wildcards. */
  terms: 128,
} as const;

export const GROUP_LENGTH_MAX = 128;

/** Matches a group name at the current position, ignoring the rest. */
export const GROUP_START = /[A-Za-z0-9_][A-Za-z0-9_.:@/+=-]*/y;

const GROUP = new RegExp(`^${GROUP_START.source}$`);

/**
 * Whether a group name is valid. Names assigned on the server are lower-case; detected ones keep
 * the host's spelling: `country::FR`, `zone::lan`.
 */
export function isGroupName(text: string): boolean {
  return text.length <= GROUP_LENGTH_MAX && GROUP.test(text);
}

/** User-facing description of the name format. */
export const GROUP_NAME_FORM = `letters, digits and _, plus . : @ / + = - after the first character; at most ${GROUP_LENGTH_MAX} characters`;

/** @returns a predicate on a node's groups */
export function compileGroupSet(set: GroupSet): (groups: ReadonlySet<string>) => boolean {
  switch (set.is) {
    case 'every-node':
      return () => true;
    case 'group':
      return (groups) => groups.has(set.group);
    case 'not': {
      const operand = compileGroupSet(set.operand);
      return (groups) => !operand(groups);
    }
    case 'and': {
      const operands = set.operands.map(compileGroupSet);
      return (groups) => operands.every((operand) => operand(groups));
    }
    case 'or': {
      const operands = set.operands.map(compileGroupSet);
      return (groups) => operands.some((operand) => operand(groups));
    }
  }
}
