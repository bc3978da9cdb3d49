import { itemList } from '@/common/base/definition-schema';
import { parseYamlValue } from '@/common/base/parse-yaml';
import {
  type ComplianceDefinition,
  command,
  type RuleDefinition,
  readCompliance,
} from '@/common/compliance/read-compliance';
import { roleOf } from '@/common/packs/pack-file-role';
import { RULE_TYPE_ALIASES } from '../status/released-keys';
import { ifValid } from '../status/unsupported-setting-queries';

/** A rule file, or a generator as a file with one rule of the type `generator`. */
export interface DeclaredFile extends Pick<ComplianceDefinition, 'condition' | 'mode' | 'rules'> {
  /** In its pack, without the extension. */
  readonly name: string;
}

type Mapping = Readonly<Record<string, unknown>>;

/**
 * @param text null for a deleted file
 * @returns undefined for another kind of file, or an invalid one; no rules if it is disabled
 */
export function readDeclarations(path: string, text: string | null): DeclaredFile | undefined {
  const role = roleOf(path.slice(path.indexOf('/') + 1));
  if (role.is !== 'definition' || (role.kind !== 'compliance' && role.kind !== 'generators'))
    return undefined;
  const { name, kind } = role;
  const none: DeclaredFile = { name, condition: null, mode: 'audit', rules: [] };
  if (text === null) return none;
  const content = ifValid(() => parseYamlValue(path, text));
  if (content === undefined) return undefined;
  const root = ['compliance', 'installor', 'generator'].find((key) => key in Object(content));
  const { enabled, ...document }: Mapping = Object(root ? Object(content)[root] : content);
  if (enabled === false) return none;
  if (kind === 'generators') return readGenerator(name, document, root !== undefined);
  const read = readCompliance({ document, root, name });
  if ('problem' in read) return undefined;
  const rules = read.rules.map((rule) => ({
    ...rule,
    type: RULE_TYPE_ALIASES[rule.type] ?? rule.type,
  }));
  return { ...read, name, rules };
}

function readGenerator(
  name: string,
  given: Mapping,
  isOriginal: boolean,
): DeclaredFile | undefined {
  const { path: file, partial_start: start, partial_end: end, match, check } = given;
  if (typeof file !== 'string') return undefined;
  const words = command(isOriginal).safeParse(given.command).data;
  const parameters = Object.fromEntries(
    Object.entries({ file, start, end, match, check }).filter(([, value]) => value !== undefined),
  );
  const rule: RuleDefinition = {
    ...{ name, type: 'generator', why: '', condition: null, variables: {}, keys: [] },
    forEach: given.for_each === undefined ? undefined : expressionOf(given.for_each),
    environments: [{ name: '', condition: null, parameters, postCommands: words ? [words] : [] }],
  };
  const group = given.if_group && `is_in_group(${JSON.stringify(given.if_group)})`;
  const condition = isOriginal ? (given.generate_if ?? group ?? 'False') : given.if;
  return {
    name,
    condition: condition === undefined ? null : String(condition),
    mode: given.mode === 'audit' && !isOriginal ? 'audit' : 'enforce',
    rules: [rule],
  };
}

function expressionOf(list: unknown): string | undefined {
  return itemList.safeParse(list).data;
}
