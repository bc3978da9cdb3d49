import { referencesIn } from '@/common/compliance/command-references';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { ExpressionError } from '@/common/expression/errors';
import type { GroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { parseTemplate } from '@/common/expression/jinja/parse-template';
import type { Statement } from '@/common/expression/jinja/statement';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import { type Language, parse } from '@/common/expression/parser';
import type { Path } from '@/common/expression/path';
import { ROOTS } from '@/common/expression/scope';
import { type CallNode, childrenOf, type Node } from '@/common/expression/syntax';
import { createTemplate } from '@/common/expression/template';
import { CHANGING_GROUP, DRAINING_GROUP } from '@/common/fleet/patch';
import { ANY, groupInputs, type Input, type InputKind } from './input';

/** Accepts every name, because hosts add functions. These see only their arguments. */
class AnyFunctions extends Map<string, ExpressionFunction> {
  override get(name: string): ExpressionFunction {
    const parameters = [{ name: 'values', kind: 'any', help: '', rest: true }] as const;
    const header = { name, group: 'pack', summary: '', returns: '', examples: [] } as const;
    return super.get(name) ?? { ...header, parameters, run: () => null };
  }
}

const { functions, filters = new Map() } = templateLanguage();
const EXPRESSIONS: Language = {
  functions: new AnyFunctions(functions),
  roots: new Set([...ROOTS, 'item', 'checks']),
};
const TEMPLATES: Language = { ...EXPRESSIONS, filters };

const any = (kind: InputKind): Input => ({ kind, name: ANY });
const ofMembers = (inputs: readonly Input[]): Input[] =>
  [any('members'), ...inputs].map((input) => ({ ...input, ofMembers: true }));
const NODE_SETTINGS: readonly Input[] = [...groupInputs(ANY), any('name'), any('zone')];
/** Lists of members omit this group. */
const DRAINING = groupInputs(DRAINING_GROUP);

const EXPRESSION_KEY = /^(?:.*_)?if$|^for_each$|^variables$/;
/** Their text is only displayed. */
const PLAIN_KEY = /^(?:summary|title|why|.*_output)$/;

/** What the expressions and references anywhere in a definition read. */
export function documentInputs(value: unknown, pack: string, key = ''): Input[] {
  if (PLAIN_KEY.test(key)) return [];
  if (key === 'post_commands') return commandInputs(value, pack);
  if (typeof value === 'string') return textInputs(value, pack, key);
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    documentInputs(inner, pack, key === 'variables' ? key : name),
  );
}

/** A command may also have another program's braces, which are not expressions. */
export function commandInputs(commands: unknown, pack: string): Input[] {
  const words = [commands].flat(2).filter((word) => typeof word === 'string');
  return referencesIn(words).flatMap((text) => textInputs(text, pack, ''));
}

function textInputs(text: string, pack: string, key: string): Input[] {
  if (key === 'if_group') return groupSetInputs(text);
  return unlessInvalid(() => {
    const trees = EXPRESSION_KEY.test(key)
      ? [parse(text, EXPRESSIONS)]
      : createTemplate(text, EXPRESSIONS).programs.map(({ tree }) => tree);
    return trees.flatMap((tree) => treeInputs(tree, pack));
  });
}

export function groupSetInputs(text: string): Input[] {
  const namesIn = (set: GroupSet): string[] => {
    if (set.is === 'every-node') return [];
    if (set.is === 'group') return [set.group];
    return set.is === 'not' ? namesIn(set.operand) : set.operands.flatMap(namesIn);
  };
  return unlessInvalid(() => namesIn(readGroupSet(text)).flatMap(groupInputs));
}

/** What a generator's template reads, including the fields of nodes. */
export function templateInputs(source: string, pack: string): Input[] {
  return unlessInvalid(() => {
    const trees = parseTemplate(source, TEMPLATES).flatMap(treesOf);
    const inputs = trees.flatMap((tree) => treeInputs(tree, pack));
    const listsServices =
      inputs.some((input) => input.kind === 'service' && input.ofMembers) ||
      /\benrolled_members\b/.test(source);
    const fields = trees.flatMap((tree) => fieldInputs(tree, listsServices));
    if (inputs.some(({ kind }) => kind === 'members')) return [...inputs, ...ofMembers(fields)];
    return trees.some(readsOwnNode) ? [...inputs, ...fields] : inputs;
  });
}

/** An agent may accept what this version cannot parse. */
function unlessInvalid(read: () => Input[]): Input[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof ExpressionError) return [...NODE_SETTINGS];
    throw error;
  }
}

function treesOf(statement: Statement): Node[] {
  switch (statement.kind) {
    case 'text':
      return [];
    case 'block':
      return statement.body.flatMap(treesOf);
    case 'if':
      return [
        ...statement.branches.flatMap(({ condition, body }) => [
          condition,
          ...body.flatMap(treesOf),
        ]),
        ...statement.otherwise.flatMap(treesOf),
      ];
    case 'for': {
      const { items, condition, body, otherwise } = statement;
      return [items, condition ?? [], [...body, ...otherwise].flatMap(treesOf)].flat();
    }
    default:
      return [statement.value];
  }
}

function treeInputs(node: Node, pack: string): Input[] {
  const compared = comparison(node);
  const path = compared?.operand.kind === 'reference' ? compared.operand : undefined;
  if (compared && path?.otherwise === undefined && path?.paths.length === 1) {
    const { root, below } = path.paths[0];
    if (root === 'configuration' && compared.isMembership === (below === 'groups'))
      return settingInputs(below, compared.text);
  }
  const inner = childrenOf(node).flatMap((child) => treeInputs(child, pack));
  if (node.kind === 'call') return [...callInputs(node), ...inner];
  if (node.kind !== 'reference') return inner;
  return [...node.paths.flatMap((each) => pathInputs(each, pack)), ...inner];
}

interface Comparison {
  readonly text: string;
  readonly operand: Node;
  readonly isMembership: boolean;
}

/** Matches `'text' in operand` and `operand == 'text'`, and their negations. */
function comparison(node: Node): Comparison | undefined {
  const [only, ...more] = node.kind === 'compare' ? node.rest : [];
  if (node.kind !== 'compare' || only === undefined || more.length > 0) return undefined;
  const isMembership = only.operator === 'in' || only.operator === 'not in';
  if (!isMembership && only.operator !== '==' && only.operator !== '!=') return undefined;
  const [constant, operand] = isMembership
    ? [node.first, only.operand]
    : [only.operand, node.first];
  const text = literalOf(constant);
  return text === undefined ? undefined : { text, operand, isMembership };
}

function literalOf(node: Node | undefined): string | undefined {
  return node?.kind === 'literal' && typeof node.value === 'string' ? node.value : undefined;
}

function settingInputs(setting: string, name: string): Input[] {
  if (setting === ANY) return [...NODE_SETTINGS];
  if (setting === 'groups') return groupInputs(name);
  return setting === 'name' || setting === 'zone' ? [{ kind: setting, name }] : [];
}

function pathInputs({ root, segments: [first = ANY, second = ANY] }: Path, pack: string): Input[] {
  switch (root) {
    case 'parameters':
      return [{ kind: 'parameter', name: `${pack}.${first}` }];
    case 'collector':
      return [{ kind: 'collector', name: first }];
    case 'checks':
      return [{ kind: 'check', name: first === ANY ? ANY : `${first}.${second}` }];
    case 'configuration':
      return settingInputs(first, ANY);
    default:
      return root === 'nodes' ? ofMembers([]) : [];
  }
}

function callInputs({ function: { name }, positional, named }: CallNode): Input[] {
  /** Empty if it is omitted. */
  const argument = (at: number, key: string): string => {
    const given = positional[at] ?? named.find((each) => each.name === key)?.value;
    return given === undefined ? '' : (literalOf(given) ?? ANY);
  };
  const group = argument(0, 'group');
  const listed = group === '' ? [] : groupInputs(group);
  switch (name) {
    case 'is_in_group':
      return groupInputs(group);
    case 'is_in_static_group':
      return [{ kind: 'assigned-group', name: group }];
    case 'is_in_detected_group':
      return [{ kind: 'detected-group', name: group }];
    case 'ok_nodes':
    case 'gossip_get_alive_nodes':
      return ofMembers([...listed, ...DRAINING]);
    case 'gossip_count_nodes':
    case 'enrolled_members':
      return ofMembers(listed);
    case 'service_members':
      return ofMembers([
        { kind: 'service', name: argument(0, 'service') },
        ...DRAINING,
        ...groupInputs(CHANGING_GROUP),
      ]);
    case 'service_health':
      return [{ kind: 'service', name: argument(0, 'name') }];
    case 'gossip_get_zone': {
      const member = argument(0, 'node_uuid');
      return member === '' ? [any('zone')] : ofMembers([{ kind: 'name', name: member }]);
    }
    case 'kv_get':
    case 'kv_list':
    case 'gossip_have_event_type':
      return [any('gossip')];
    case 'is_leader':
      return [any('leader')];
    default:
      return name.startsWith('compliance_get_') ? [any('rules')] : [];
  }
}

function readsOwnNode(node: Node): boolean {
  const isOwn = node.kind === 'reference' && node.paths[0].root === 'node';
  return isOwn || childrenOf(node).some(readsOwnNode);
}

/** Nodes pass through variables and filters, so every field of such a name counts. */
function fieldInputs(node: Node, listsServices: boolean): Input[] {
  const tested = testedGroup(node);
  const inner = (tested?.rest ?? childrenOf(node)).flatMap((child) =>
    fieldInputs(child, listsServices),
  );
  if (tested !== undefined) return [...groupInputs(tested.group), ...inner];
  if (node.kind === 'call' && node.function.name.endsWith('json') && node.function.needs !== 'host')
    return [...NODE_SETTINGS, ...inner];
  const own = fieldsOf(node).flatMap((field): Input[] => {
    // A service's or an enrolled member has the display name in `name`; a node has its host name there.
    if (field === 'display_name' || (field === 'name' && listsServices)) return [any('name')];
    if (field === 'services') return [any('service')];
    return field === 'groups' || field === 'zone' ? settingInputs(field, ANY) : [];
  });
  return [...own, ...inner];
}

function fieldsOf(node: Node): readonly string[] {
  if (node.kind !== 'reference') return literalOf(node)?.split('.') ?? [];
  return node.paths.flatMap(({ root, segments }) => (ROOTS.has(root) ? [] : segments));
}

/** Matches `'web' in x.groups` and `selectattr('groups', 'contains', 'web')`. */
function testedGroup(node: Node): { group: string; rest: readonly Node[] } | undefined {
  if (node.kind === 'call') {
    const [, field, test, group] = node.positional.map(literalOf);
    const isTest = field === 'groups' && test === 'contains' && group !== undefined;
    return isTest ? { group, rest: node.positional.slice(0, 1) } : undefined;
  }
  const compared = comparison(node);
  if (!compared?.isMembership) return undefined;
  const { text: group, operand } = compared;
  if (operand.kind === 'subscript' && literalOf(operand.index) === 'groups')
    return { group, rest: [operand.container] };
  const isList = operand.kind === 'reference' && operand.paths[0].segments.at(-1) === 'groups';
  return isList ? { group, rest: [] } : undefined;
}
