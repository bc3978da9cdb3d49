import { generatorSchema } from '@/agent/compliance/generators/read-generator';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { readCompliance } from '@/common/compliance/read-compliance';
import { findRuleMode, modesOfFile, type RuleModes } from '@/common/compliance/rule-modes';
import { readCheck } from '@/common/monitoring/read-check';
import { readDetector } from '@/common/monitoring/read-detector';
import { readRole } from '@/common/monitoring/read-role';
import { isWatch, type Watch, watch } from '@/common/monitoring/watch';

/** The smallest part of a definition that selects its own nodes. */
export interface DefinitionPart {
  /** Unique in its file. */
  readonly name?: string;
  readonly group?: string | null;
  readonly watch?: Watch;
  /** All must be true. */
  readonly conditions: readonly (string | null)[];
  /** What it does where it applies. */
  readonly content: string;
}

/** These select nodes, or give a position in the file. */
const SELECTORS = ['if', 'if_group', 'generate_if', 'apply_if', 'nodes', 'condition', 'keys'];

/** Separates where a loaded definition applies from what it does. */
export function definitionParts(
  file: PackFile,
  pack: Pack,
  groups: ReadonlySet<string>,
): DefinitionPart[] {
  const content = contentOf(file.document);
  switch (file.kind) {
    case 'compliance':
      return ruleParts(file, modesOfFile(pack.ruleModes, file.name), groups);
    case 'generators': {
      const read = generatorSchema(file.root).parse(file.document);
      const template = pack.templates.find(({ name }) => name === read.template)?.text();
      return [{ conditions: [read.if], content: `${content}${template}` }];
    }
    case 'checks':
      return isWatch(file.document)
        ? [{ watch: watch.parse(file.document), conditions: [], content }]
        : wholeFile(readCheck(file), content);
    case 'detectors':
      return wholeFile(readDetector(file), content);
    case 'roles':
      return wholeFile(readRole(file), content);
    default:
      return [];
  }
}

function wholeFile(
  read:
    | { readonly group?: string | null; readonly condition?: string | null }
    | { problem: object },
  content: string,
): DefinitionPart[] {
  if ('problem' in read) return [];
  return [{ group: read.group ?? null, conditions: [read.condition ?? null], content }];
}

function ruleParts(
  file: PackFile,
  modes: RuleModes,
  groups: ReadonlySet<string>,
): DefinitionPart[] {
  const read = readCompliance(file);
  if ('problem' in read) return [];
  const { rules, ...head } = read;
  const modeOf = (rule: string): string =>
    findRuleMode(modes, rule, (group) => groups.has(group)) ?? head.mode;
  return rules.flatMap(({ environments, ...rule }) =>
    environments.map((environment, at) => ({
      name: `${rule.name} ${environment.name}`,
      conditions: [
        head.condition,
        rule.condition,
        ...environments.slice(0, at).map(({ condition }) => `not (${condition ?? 'True'})`),
        environment.condition,
      ],
      content: [{ ...head, mode: modeOf(rule.name) }, rule, environment].map(contentOf).join(),
    })),
  );
}

function contentOf(definition: unknown): string {
  return JSON.stringify(
    Object.entries(Object(definition)).filter(([key]) => !SELECTORS.includes(key)),
  );
}
