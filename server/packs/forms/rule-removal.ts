import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import type { RuleDefinition, RuleEnvironment } from '@/common/compliance/read-compliance';
import { RULE_MODES_FILE, type RuleModeEntry } from '@/common/compliance/rule-modes';
import type { DeletedRules } from '@/common/packs/deleted-rules';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import {
  GLOBAL_SCOPE,
  type PackDraft,
  type PushedRevision,
  type TextDifference,
} from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { textsOf } from '../pack-editor';
import { shippedPacks } from '../shipped-packs';
import { ifValid } from '../status/unsupported-setting-queries';
import { type DeclaredFile, readDeclarations } from './rule-declarations';
import { type DeclaredThing, declaredThings, isRemoval } from './rule-leftovers';
import { modesIn } from './rule-mode-file';

/** A thing, with the rule and the environment that declare it. */
interface Declaration {
  readonly thing: DeclaredThing;
  readonly file: DeclaredFile;
  readonly rule: RuleDefinition;
  readonly environment: RuleEnvironment;
}

interface ShortenedFile {
  readonly path: string;
  readonly was: DeclaredFile;
  readonly lost: readonly Declaration[];
}

/** Warns of what the newer rules leave on the hosts, because this rollback only deploys files. */
export async function withLeftoverWarnings(
  sql: Sql,
  target: Pick<PackDraft, 'scope' | 'base'>,
  files: readonly TextDifference[],
): Promise<TextDifference[]> {
  const changes = files.map(({ path, after }) => ({ path, text: after }));
  const { deletedRules: found = [] } = await findDeletedRules(sql, { ...target, changes });
  return files.map((file) => {
    const texts = found.find(({ path }) => path === file.path)?.leftovers.map(({ text }) => text);
    if (texts === undefined) return file;
    const own = `${file.path}: the rollback leaves this on the hosts: ${texts.join('; ')}. Deploy a rule that changes or removes it.`;
    return { ...file, warning: [file.warning, own].filter(Boolean).join(' ') };
  });
}

/** Call before the draft is pushed. */
export async function findDeletedRules(
  sql: Sql,
  { scope, changes }: PackDraft,
): Promise<Pick<PushedRevision, 'deletedRules'>> {
  if (!changes.some(({ path }) => /^[^/]+\/(?:compliance|generators)\//.test(path))) return {};
  const lower = scope === GLOBAL_SCOPE ? [] : (await textsOf(sql, GLOBAL_SCOPE)).texts;
  const { texts } = await textsOf(sql, scope);
  const found = deletedRules(new Map([...shippedPacks(), ...lower]), texts, changes);
  return found.length === 0 ? {} : { deletedRules: found };
}

/**
 * This reads only the deployed files, never an agent's response, because the offered rule may run
 * on every host.
 * @param lower the files of the levels below, which a deletion uncovers
 */
export function deletedRules(
  lower: PackTexts,
  own: PackTexts,
  changes: PackDraft['changes'],
): DeletedRules[] {
  const before = new Map([...lower, ...own]);
  const after = new Map(before);
  for (const { path, text } of changes) {
    const left = text ?? lower.get(path);
    if (left === undefined) after.delete(path);
    else after.set(path, left);
  }
  const shortened = changes.flatMap(({ path }) => {
    const was = readDeclarations(path, before.get(path) ?? null);
    const will = readDeclarations(path, after.get(path) ?? null);
    if (was === undefined || will === undefined) return [];
    const kept = declarationsIn(will);
    // An edit can drop a part of a rule, such as one of its settings.
    const lost = declarationsIn(was).filter(
      ({ rule, thing }) =>
        will.rules.every(({ name }) => name !== rule.name) ||
        kept.every((other) => !overlaps(other.thing, thing)),
    );
    return lost.length > 0 ? [{ path, was, lost }] : [];
  });
  if (shortened.length === 0) return [];
  const remaining = [...after].flatMap(([path, text]) => {
    const file = readDeclarations(path, text);
    // A built-in audit of the same thing does not take it over.
    const isOnlyAudit = file?.mode === 'audit' && !changes.some((one) => one.path === path);
    return file === undefined || (isOnlyAudit && !hasModes(after, path, file))
      ? []
      : declarationsIn(file);
  });
  return shortened.flatMap((shorter) => describe(shorter, remaining, { before, after }));
}

function declarationsIn(file: DeclaredFile): Declaration[] {
  return file.rules.flatMap((rule) =>
    rule.environments.flatMap((environment) =>
      declaredThings(rule.type, environment.parameters).map((thing) => ({
        thing,
        file,
        rule,
        environment,
      })),
    ),
  );
}

function modesOf(texts: PackTexts, path: string, { name }: DeclaredFile): RuleModeEntry[] {
  const [pack, kind] = path.split('/');
  const text = (kind === 'compliance' && texts.get(`${pack}/${RULE_MODES_FILE}`)) || '';
  return (ifValid(() => modesIn(text)) ?? []).filter(({ file }) => file === name);
}

function hasModes(texts: PackTexts, path: string, file: DeclaredFile): boolean {
  return modesOf(texts, path, file).some(({ mode }) => mode === 'enforce');
}

function describe(
  { path, was: file, lost }: ShortenedFile,
  remaining: readonly Declaration[],
  { before, after }: Readonly<Record<'before' | 'after', PackTexts>>,
): DeletedRules[] {
  const modes = modesOf(before, path, file);
  const left = lost.flatMap((one) => {
    const enforcedIf = enforcementConditions(one, modes);
    if (enforcedIf === undefined || isRemoval(one.rule.type, one.environment.parameters)) return [];
    if (remaining.some((other) => removes(other, one.thing))) return [];
    const others = remaining.filter(({ thing }) => overlaps(thing, one.thing));
    if (others.some((other) => covers(other, one))) return [];
    // A removal would contradict the other rule wherever both apply.
    const removal = others.length === 0 ? removalRule(one, enforcedIf) : undefined;
    const note = others.length === 0 ? '' : ', where no other rule manages it';
    return [{ text: `${one.thing.text}${itemNote(one)}${note}`, removal }];
  });
  if (left.length === 0) return [];
  const leftovers = new Map(
    left.map(({ text, removal }) => [text, { text, hasRemoval: !!removal }]),
  );
  // In reverse, so that a service stops before its files and its package go.
  const rules = left.flatMap(({ removal }) => removal ?? []).reverse();
  const document = {
    summary: `Remove what ${file.name} left on the hosts`,
    if: file.condition ?? undefined,
    mode: 'enforce',
    rules,
  };
  const text = stringify(document, { lineWidth: 0, aliasDuplicateObjects: false });
  const removal = { path: unusedPath(path, file.name, after), text };
  return [{ path, leftovers: [...leftovers.values()], ...(rules.length > 0 && { removal }) }];
}

function removes({ rule, environment }: Declaration, { removal }: DeclaredThing): boolean {
  return isDeepStrictEqual([rule.type, environment.parameters], removal);
}

function overlaps(other: DeclaredThing, own: DeclaredThing): boolean {
  const isSameFile = other.file !== undefined && other.file.path === own.file?.path;
  return other.id === own.id || (isSameFile && (other.file.isWhole || own.file?.isWhole === true));
}

/** Whether the other rule manages it on all the hosts where this one did. */
function covers(other: Declaration, own: Declaration): boolean {
  const conditions = ({ file, rule, environment }: Declaration): (string | null)[] => [
    file.condition,
    rule.condition,
    environment.condition,
  ];
  const isWider = conditions(other).every((one) => one === null || conditions(own).includes(one));
  const isWhole = other.thing.id === own.thing.id || other.thing.file?.isWhole === true;
  return isWider && isWhole && other.rule.forEach === own.rule.forEach;
}

function itemNote({ rule, thing }: Declaration): string {
  return rule.forEach !== undefined && /\bitem\b/.test(thing.text)
    ? ` for each item of ${rule.forEach}`
    : '';
}

/** @returns what limits the hosts on which the rule is enforced; undefined if it only audits */
function enforcementConditions(
  { file, rule }: Declaration,
  modes: readonly RuleModeEntry[],
): string[] | undefined {
  const own = modes.filter((entry) => entry.rule === rule.name);
  const tests = (wanted: RuleModeEntry['mode']): string[] =>
    own.flatMap(({ group, mode }) =>
      group !== undefined && mode === wanted ? `is_in_group(${JSON.stringify(group)})` : [],
    );
  const exceptions = tests('audit').map((test) => `not ${test}`);
  if ((own.find(({ group }) => group === undefined)?.mode ?? file.mode) === 'enforce')
    return exceptions;
  return tests('enforce').length === 0 ? undefined : [tests('enforce').join(' or '), ...exceptions];
}

/** It applies only where the deleted rule did, so an environment excludes the earlier ones. */
function removalRule(
  { thing, rule, environment }: Declaration,
  enforcedIf: readonly string[],
): object | undefined {
  if (thing.removal === undefined) return undefined;
  const [type, parameters] = thing.removal;
  const earlier = rule.environments.slice(0, rule.environments.indexOf(environment));
  const conditions = [
    rule.condition,
    ...earlier.map(({ condition }) => `not (${condition ?? 'True'})`),
    environment.condition,
    ...enforcedIf,
  ].filter((one) => one !== null);
  const { forEach, variables } = rule;
  return {
    if: conditions.length > 1 ? conditions.map((one) => `(${one})`).join(' and ') : conditions[0],
    for_each: forEach,
    variables: Object.keys(variables).length > 0 ? variables : undefined,
    [type]: parameters,
    // A restart would start the service again, or fail without its package.
    post_commands:
      thing.file !== undefined && environment.postCommands.length > 0
        ? environment.postCommands
        : undefined,
  };
}

function unusedPath(path: string, name: string, texts: PackTexts): string {
  const stem = `${path.split('/')[0]}/compliance/remove-${name.replaceAll('/', '-')}`;
  let unused = `${stem}.yaml`;
  for (let number = 2; texts.has(unused); number++) unused = `${stem}-${number}.yaml`;
  return unused;
}
