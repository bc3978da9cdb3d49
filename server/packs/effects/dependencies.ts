import { readCompliance } from '@/common/compliance/read-compliance';
import { findRuleMode, modesOfFile, ruleModeEntries } from '@/common/compliance/rule-modes';
import { splitScope } from '@/common/packs/parameters/parameter-scope';
import { canBeSame, groupInputs, type Input, inputLabel } from './input';
import type { Definition, PackStack } from './pack-stack';
import { generatorSource, ruleSource, type Source, sourcesOf } from './sources';

export interface ScopedSecret {
  readonly pack: string;
  readonly name: string;
  readonly scope: string;
}

/** Labels, from a rule, generator or secret to something that it depends on. */
export type Chain = readonly string[];

/** What the enforced rules, generators and secrets depend on, for the nodes of one zone. */
export interface Dependencies {
  readonly inputs: { readonly input: Input; readonly chain: Chain }[];
  /** By label and version, so that two sets differ exactly if something relevant does. */
  readonly sources: Map<string, Chain>;
}

/** A zone has several stacks during a rollout. */
export interface ZoneStack {
  readonly zone: string;
  readonly stack: PackStack;
}

/** Follows every input to the definitions and parameters that decide it, and these to theirs. */
export function findDependencies(
  stacks: readonly ZoneStack[],
  secrets: readonly ScopedSecret[],
): ReadonlyMap<string, Dependencies> {
  const search = new Search(stacks);
  for (const at of stacks)
    for (const source of enforcedSources(at.stack, secrets)) search.addSource(at, source, []);
  search.run({ followsCollectors: true });
  for (const at of stacks) {
    for (const { pack, name, scope } of secrets)
      for (const input of secretInputs(scope))
        search.addInput(at, input, [`the secret ${pack}.${name}`]);
  }
  // A secret is bound to its collector's target, so changing that target cannot obtain it.
  search.run({ followsCollectors: false });
  return search.found;
}

/** Breadth-first, so that the shortest chain is reported. */
class Search {
  readonly found = new Map<string, Dependencies>();
  readonly #stacks: readonly ZoneStack[];
  readonly #seen = new Set<string>();
  readonly #queue: { at: ZoneStack; input: Input; chain: Chain }[] = [];

  constructor(stacks: readonly ZoneStack[]) {
    this.#stacks = stacks;
    for (const { zone } of stacks) this.found.set(zone, { inputs: [], sources: new Map() });
  }

  addSource(at: ZoneStack, { label, pack, version, inputs }: Source, before: Chain): void {
    const chain = before.at(-1) === label ? before : [...before, label];
    this.#record(at, [label, version], chain);
    // Without its manifest, or with one of the other format, a pack's files are not loaded.
    const manifests = at.stack.files(pack, 'manifest');
    const originals = manifests.filter(({ isOriginal }) => isOriginal).map(({ level }) => level);
    const manifest = `the manifest of the pack ${pack}`;
    this.#record(at, [manifest, manifests.length > 0, originals], [...chain, manifest]);
    for (const input of inputs) this.addInput(at, input, chain);
  }

  addInput(from: ZoneStack, input: Input, before: Chain): void {
    for (const at of input.ofMembers ? this.#stacks : [from]) {
      const key = `${this.#stacks.indexOf(at)} ${input.kind} ${input.name}`;
      if (this.#seen.has(key)) continue;
      this.#seen.add(key);
      const chain = [...before, inputLabel(input)];
      this.found.get(at.zone)?.inputs.push({ input, chain });
      this.#queue.push({ at, input, chain });
    }
  }

  run({ followsCollectors }: { readonly followsCollectors: boolean }): void {
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      const { at, input, chain } = next;
      if (input.kind === 'collector' && !followsCollectors) continue;
      for (const source of sourcesOf(input, at.stack)) this.addSource(at, source, chain);
    }
  }

  #record({ zone }: ZoneStack, identity: unknown, chain: Chain): void {
    const sources = this.found.get(zone)?.sources;
    const key = JSON.stringify(identity);
    if (!sources?.has(key)) sources?.set(key, chain);
  }
}

/** A secret for one node is stored by its ID, which never changes. */
function secretInputs(scope: string): Input[] {
  const { kind, name } = splitScope(scope);
  if (kind === 'group') return groupInputs(name);
  return kind === 'zone' ? [{ kind, name }] : [];
}

/** A node receives the secrets of a rule that applies to it, even if that rule only audits. */
function enforcedSources(stack: PackStack, secrets: readonly ScopedSecret[]): Source[] {
  const hasSecret = ({ inputs }: Source): boolean =>
    inputs.some(
      ({ kind, name }) =>
        kind === 'parameter' &&
        secrets.some((each) => canBeSame(name, `${each.pack}.${each.name}`)),
    );
  const rules = stack.definitions('compliance').flatMap((file) => {
    const source = ruleSource(file);
    const enforced = enforcedRules(file, source, stack);
    return enforced.length === 0 && hasSecret(source) ? [source] : enforced;
  });
  const generators = stack.definitions('generators').flatMap((generator) => {
    const source = generatorSource(generator, stack);
    const isAudit = generator.root === undefined && generator.document.mode === 'audit';
    return isAudit && !hasSecret(source) ? [] : [source];
  });
  return [...rules, ...generators];
}

/** Rules depend on the earlier ones in their file, so each has the inputs of the whole file. */
const REQUEST_KEYS = ['tag', 'branch', 'checksum_url'];

function enforcedRules(file: Definition, source: Source, stack: PackStack): Source[] {
  const read = readCompliance(file);
  // Agents load a file of the original's format without its invalid keys.
  if ('problem' in read) {
    const mayProbe = /"(?:probe|tag|branch|checksum_url)":/.test(JSON.stringify(file.document));
    return file.document.mode === 'audit' && !mayProbe ? [] : [source];
  }
  const levels = stack
    .files(file.pack, 'modes')
    .map((each) => ruleModeEntries.safeParse(stack.content(each)).data ?? []);
  const modes = modesOfFile(levels.toReversed(), file.name);
  return read.rules.flatMap(({ name, type, environments }) => {
    const entries = (modes ?? []).flat().filter(({ rule }) => rule === name);
    const groups = entries.flatMap(({ group }) => group ?? []);
    const isEnforced = ['', ...groups].some(
      (group) => (findRuleMode(modes, name, (each) => each === group) ?? read.mode) === 'enforce',
    );
    const inputs = [...source.inputs, ...groups.flatMap(groupInputs)];
    // An audit runs the probe, which can be any program.
    const hasProbe = type === 'command' && environments.some((each) => 'probe' in each.parameters);
    // It also contacts a remote repository with root's SSH keys, and requests a checksum.
    const hasRequest = environments.some(({ parameters }) =>
      REQUEST_KEYS.some((key) => key in parameters),
    );
    const audited = hasProbe ? 'probe of the' : 'request of the';
    const label = `the ${isEnforced ? 'enforced' : audited} rule "${name}" of ${file.id}`;
    return isEnforced || hasProbe || hasRequest
      ? [{ ...source, label, inputs, version: [source.version, entries] }]
      : [];
  });
}
