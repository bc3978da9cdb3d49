import { signatureOf } from './bind-arguments';
import {
  type ExpressionFunction,
  FUNCTION_GROUPS,
  type FunctionGroup,
  type Parameter,
} from './define-function';
import { BASIC_FUNCTIONS } from './functions/basic';
import { CLUSTER_FUNCTIONS } from './functions/cluster';
import { DISPLAY_FUNCTIONS } from './functions/display';
import { FILE_STATUS_FUNCTIONS } from './functions/file-status';
import { FILESYSTEM_FUNCTIONS } from './functions/filesystem';
import { HASH_FUNCTIONS } from './functions/hash';
import { HISTORY_FUNCTIONS } from './functions/history';
import { LOGIC_FUNCTIONS } from './functions/logic';
import { NETWORK_FUNCTIONS } from './functions/network';
import { RANDOM_FUNCTIONS } from './functions/random';
import { STRING_FUNCTIONS } from './functions/string';
import { SYSTEM_FUNCTIONS } from './functions/system';
import { TIME_FUNCTIONS } from './functions/time';
import type { Language } from './parser';
import { ROOTS } from './scope';

/** Built-in functions. */
export const FUNCTIONS: readonly ExpressionFunction[] = [
  ...BASIC_FUNCTIONS,
  ...STRING_FUNCTIONS,
  ...HASH_FUNCTIONS,
  ...TIME_FUNCTIONS,
  ...HISTORY_FUNCTIONS,
  ...RANDOM_FUNCTIONS,
  ...DISPLAY_FUNCTIONS,
  ...LOGIC_FUNCTIONS,
  ...FILESYSTEM_FUNCTIONS,
  ...FILE_STATUS_FUNCTIONS,
  ...SYSTEM_FUNCTIONS,
  ...NETWORK_FUNCTIONS,
  ...CLUSTER_FUNCTIONS,
];

/** @throws {Error} on a duplicate name */
export function functionTable(
  functions: readonly ExpressionFunction[],
): ReadonlyMap<string, ExpressionFunction> {
  const table = new Map<string, ExpressionFunction>();
  for (const each of functions) {
    if (table.has(each.name)) throw new Error(`Duplicate function ${each.name}.`);
    table.set(each.name, each);
  }
  for (const [former, name] of FORMER_NAMES) {
    const known = table.get(name);
    if (known !== undefined && !table.has(former)) table.set(former, known);
  }
  return table;
}

/** Names used by the original's packs and by its specification. */
const FORMER_NAMES = [
  ['fileexists', 'file_exists'],
  ['is_in_defined_group', 'is_in_static_group'],
  ['get_os', 'system_get_os'],
  ['hosting_context_is_active', 'hosting_driver_is_active'],
] as const;

/** Documentation of an expression function. */
export interface FunctionDoc {
  readonly name: string;
  readonly group: FunctionGroup;
  /** `grep_file(string, path, regexp=False)` */
  readonly signature: string;
  readonly summary: string;
  readonly returns: string;
  readonly needsHost: boolean;
  readonly parameters: readonly {
    readonly name: string;
    readonly kind: Parameter['kind'];
    readonly help: string;
    readonly isOptional: boolean;
    /** Default value; null if there is none. */
    readonly default: string | number | boolean | null;
  }[];
  readonly examples: readonly { readonly expression: string; readonly result: string }[];
}

/** Sorted by group, then name. Aliased functions appear once. */
export function describeFunctions(functions: Iterable<ExpressionFunction>): FunctionDoc[] {
  const place = ({ group }: FunctionDoc) => FUNCTION_GROUPS.indexOf(group);
  return Array.from(new Set(functions), describe).sort(
    (left, right) => place(left) - place(right) || left.name.localeCompare(right.name),
  );
}

function describe(each: ExpressionFunction): FunctionDoc {
  const { name, group, summary, returns, parameters, examples, needs } = each;
  const alias = FORMER_NAMES.find(([, current]) => current === name)?.[0];
  return {
    name,
    group,
    signature: signatureOf(each),
    summary: alias === undefined ? summary : `${summary} Alias: ${alias}.`,
    returns,
    needsHost: needs === 'host',
    parameters: parameters.map((parameter) => ({
      name: parameter.name,
      kind: parameter.kind,
      help: parameter.help,
      isOptional: parameter.rest === true || parameter.default !== undefined,
      default: parameter.default ?? null,
    })),
    examples: examples.map(([expression, result]) => ({ expression, result })),
  };
}

/**
 * The functions and path roots available to expressions.
 * @param added pack functions, which replace built-in ones of the same name
 */
export function createLanguage(added: readonly ExpressionFunction[] = []): Language {
  const builtIn = FUNCTIONS.filter(({ name }) => !added.some((each) => each.name === name));
  return { functions: functionTable([...builtIn, ...added]), roots: ROOTS };
}
