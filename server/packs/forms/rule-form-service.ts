import { stringify } from 'yaml';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { RULE_MODES_FILE, type RuleModeEntry } from '@/common/compliance/rule-modes';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { roleOf } from '@/common/packs/pack-file-role';
import { GLOBAL_SCOPE, type PackFileChange, scopeOfZone } from '@/common/packs/pack-revision';
import { frozenBy } from '@/common/packs/rollout-policy';
import type {
  DeployedRuleMode,
  EnteredRule,
  RuleDraft,
  RuleEdit,
  RuleReference,
  RuleSource,
  RuleTypeForm,
} from '@/common/packs/rule-form';
import type { Database } from '@/server/db/database';
import { listZones } from '@/server/fleet/zones/zone-store';
import { revisionOf } from '../commit-revision';
import { manifestChange } from '../form-writer';
import { textsOf } from '../pack-editor';
import type { RevisionService } from '../revision-service';
import { findTexts } from '../revision-store';
import { readPolicy } from '../rollouts/rollout-store';
import { shippedPacks } from '../shipped-packs';
import { groupCondition, RuleDocument } from './rule-document';
import { modesIn, withModes } from './rule-mode-file';
import generatedForms from './rule-types.json';

export interface RuleFormDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly revisions: Pick<RevisionService, 'check'>;
}

export interface RuleFormService {
  types(): readonly RuleTypeForm[];
  /** The modes of single rules that are deployed to all nodes. */
  modes(): Promise<DeployedRuleMode[]>;
  /** Null for a rule that is defined only on hosts. */
  source(rule: RuleReference): Promise<RuleSource | null>;
  /** Computes and validates an edit, which takes effect only when pushed. */
  draft(edit: RuleEdit): Promise<RuleDraft>;
}

const RULE_TYPES = generatedForms as readonly RuleTypeForm[];

/** Not `custom`, whose thresholds would then need the enforce permission. */
const RULES_PACK = 'custom-rules';

interface Level {
  readonly scope: string;
  readonly base: number;
  readonly texts: PackTexts;
}

interface FoundRule extends Level, RuleReference {
  readonly path: string;
  /** The name of its file in its pack. */
  readonly file: string;
  readonly modesPath: string;
  readonly document: RuleDocument;
}

interface Edited {
  readonly found: FoundRule;
  readonly changes: readonly PackFileChange[];
  readonly isEnforced: boolean;
}

/** The rule files and modes that the rule form and a rule's page write. */
export function createRuleFormService(deps: RuleFormDeps): RuleFormService {
  const { database } = deps;
  return {
    types: () => RULE_TYPES,

    async modes() {
      const { files } = await revisionOf(database, GLOBAL_SCOPE);
      const own = files.filter(({ path }) => path.split('/')[1] === RULE_MODES_FILE);
      const texts = await findTexts(
        database,
        own.map(({ sha256 }) => sha256),
      );
      return own.flatMap(({ path, sha256 }) =>
        modesIn(texts.get(sha256) ?? '').map(({ file, ...entry }) => ({
          rules: `${path.split('/')[0]}.${file}`,
          ...entry,
        })),
      );
    },

    async source(reference) {
      const found = await findRule(database, reference);
      if (found === undefined) return null;
      const { scope, base, path, document } = found;
      const form = RULE_TYPES.find(({ name }) => name === document.type);
      return {
        ...{ scope, base, path, isBuiltIn: shippedPacks().has(path) },
        ...document.describe(form),
        fileMode: document.file.mode,
        modes: ownModes(found).map(({ group, mode }) => ({
          ...groupField(group),
          mode,
        })),
      };
    },

    async draft(edit) {
      if (edit.does === 'create')
        return validated(deps, created(await levelOf(database, GLOBAL_SCOPE), edit.values));
      const found = await findRule(database, edit);
      if (found === undefined) {
        const message = `${edit.rules} is not deployed by this server. Change it on its hosts.`;
        throw new AppError('NOT_FOUND', message);
      }
      if (edit.does === 'update') await requireUnchanged(database, found, edit.base);
      return validated(deps, changed(found, edit));
    },
  };
}

async function levelOf(database: Database, scope: string): Promise<Level> {
  const { number, texts } = await textsOf(database, scope);
  return { scope, base: number, texts };
}

/** The definition for all nodes, or else the first that a zone has. */
async function findRule(
  database: Database,
  { rules, rule }: RuleReference,
): Promise<FoundRule | undefined> {
  const [pack = '', ...rest] = rules.split('.');
  const file = rest.join('.');
  const isFile = ([path]: readonly [string, string]): boolean => {
    const role = path.startsWith(`${pack}/`) ? roleOf(path.slice(pack.length + 1)) : undefined;
    return role?.is === 'definition' && role.kind === 'compliance' && role.name === file;
  };
  const zones = (await listZones(database)).map(({ name }) => scopeOfZone(name));
  for (const scope of [GLOBAL_SCOPE, ...zones]) {
    const level = await levelOf(database, scope);
    const [path, text] = [...level.texts, ...shippedPacks()].find(isFile) ?? [];
    if (path === undefined || text === undefined) continue;
    const document = new RuleDocument(path, text, rule);
    return { ...level, rules, rule, path, file, document, modesPath: `${pack}/${RULE_MODES_FILE}` };
  }
  return undefined;
}

async function requireUnchanged(
  database: Database,
  { scope, base, path, texts }: FoundRule,
  seen = base,
): Promise<void> {
  if (seen === base || (await textsOf(database, scope, seen)).texts.get(path) === texts.get(path))
    return;
  throw new AppError(
    'CONFLICT',
    `Someone deployed a change to ${path} after you opened this form. Reload the page to see it.`,
  );
}

function formOf(type: string): RuleTypeForm {
  const form = RULE_TYPES.find(({ name }) => name === type);
  if (form !== undefined) return form;
  const names = RULE_TYPES.map(({ name }) => name);
  throw new AppError('INVALID', `Unknown rule type ${type}; ${didYouMean(type, names)}.`);
}

function created(level: Level, values: EnteredRule): Edited {
  const { title: rule, type, why, group } = values;
  const file = unusedFileName(rule, level.texts);
  const path = `${RULES_PACK}/compliance/${file}.yaml`;
  const start = { name: rule, why: why || undefined, if: groupCondition(group), [type]: {} };
  const text = stringify({ summary: rule, mode: 'audit', rules: [start] }, { lineWidth: 0 });
  const form = formOf(type);
  const document = new RuleDocument(path, text, rule);
  const modesPath = `${RULES_PACK}/${RULE_MODES_FILE}`;
  return {
    found: { ...level, rules: `${RULES_PACK}.${file}`, rule, path, file, document, modesPath },
    changes: [
      ...manifestChange(level.texts, RULES_PACK, 'Rules created in the dashboard.'),
      { path, text: document.update(form, values) },
    ],
    isEnforced: false,
  };
}

function unusedFileName(title: string, texts: PackTexts): string {
  const words = title
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  const stem = words?.slice(0, 8).join('-').slice(0, 60) ?? 'rule';
  const modes = modesIn(texts.get(`${RULES_PACK}/${RULE_MODES_FILE}`) ?? '');
  // A new rule must not inherit the mode of one that was deleted in the editor.
  const isUsed = (name: string): boolean =>
    texts.has(`${RULES_PACK}/compliance/${name}.yaml`) || modes.some(({ file }) => file === name);
  let name = stem;
  for (let number = 2; isUsed(name); number++) name = `${stem}-${number}`;
  return name;
}

function isOwn({ file, rule }: FoundRule, entry: RuleModeEntry): boolean {
  return entry.file === file && entry.rule === rule;
}

function groupField(group: string | undefined): Pick<RuleModeEntry, 'group'> {
  return group === undefined ? {} : { group };
}

function ownModes(found: FoundRule): RuleModeEntry[] {
  return modesIn(found.texts.get(found.modesPath) ?? '').filter((entry) => isOwn(found, entry));
}

function changed(found: FoundRule, edit: Exclude<RuleEdit, { does: 'create' }>): Edited {
  const { path, file, rule, document, modesPath, texts } = found;
  const modes = texts.get(modesPath) ?? '';
  if (edit.does === 'set-mode') {
    const group = edit.group || undefined;
    const isDefault = group === undefined && edit.mode === document.file.mode;
    const added =
      edit.mode === null || isDefault
        ? []
        : [{ file, rule, ...groupField(group), mode: edit.mode }];
    const text = withModes(modes, (entry) => isOwn(found, entry) && entry.group === group, added);
    return { found, changes: [{ path: modesPath, text }], isEnforced: edit.mode !== 'audit' };
  }
  if (edit.does === 'delete') {
    if (shippedPacks().has(path))
      throw new AppError('CONFLICT', 'A built-in rule cannot be deleted. Waive it instead.');
    const rest = withModes(modes, (entry) => isOwn(found, entry), []);
    const changes = [
      { path, text: document.remove() },
      { path: modesPath, text: rest },
    ];
    return { found, changes, isEnforced: false };
  }
  if (edit.values.type !== document.type)
    throw new AppError('INVALID', `The type of ${rule} cannot change. Create a new rule.`);
  const isEnforced =
    document.file.mode === 'enforce' || ownModes(found).some(({ mode }) => mode === 'enforce');
  const text = document.update(formOf(document.type), edit.values);
  return { found, changes: [{ path, text }], isEnforced };
}

async function validated(
  { database, clock, revisions }: RuleFormDeps,
  { found, isEnforced, ...edited }: Edited,
): Promise<RuleDraft> {
  const { scope, base, texts, rules, rule } = found;
  const present = (path: string): string | null =>
    texts.get(path) ?? shippedPacks().get(path) ?? null;
  const changes = edited.changes.filter(({ path, text }) => text !== present(path));
  const paths = changes.map(({ path }) => path);
  const { faults } = await revisions.check({ scope, base, changes });
  const policy = await readPolicy(database);
  return {
    ...{ scope, base, changes, rules, rule },
    before: Object.fromEntries(paths.map((path) => [path, present(path) ?? ''])),
    follows: paths.filter((path) => !texts.has(path) && shippedPacks().has(path)),
    needsRollout:
      isEnforced || policy.needsApproval || frozenBy(policy, clock.wallMs()) !== undefined,
    ...assignedErrors(faults, found, changes.find(({ path }) => path === found.path)?.text),
  };
}

/** Assigns each error to the form field at its position. */
function assignedErrors(
  all: readonly string[],
  { path, rule, document }: FoundRule,
  text: string | null | undefined,
): Pick<RuleDraft, 'fieldErrors' | 'errors'> {
  const fieldErrors: Record<string, string> = {};
  const errors: string[] = [];
  for (const fault of all) {
    const [, file, line, message = fault] = /^(\S+?):(\d+):\d+: (.*)$/s.exec(fault) ?? [];
    const field =
      file === path && text
        ? fieldAt({ path, text, rule }, Number(line), document.type)
        : undefined;
    if (field === undefined) errors.push(file === path ? message : fault);
    else fieldErrors[field] ??= message.replace(/^[\w.-]+: /, '');
  }
  return { fieldErrors, errors };
}

function fieldAt(
  { path, text, rule }: Record<'path' | 'text' | 'rule', string>,
  line: number,
  type: string,
): string | undefined {
  try {
    return new RuleDocument(path, text, rule).fieldAt(line, formOf(type));
  } catch (error) {
    // The error is in the file's structure, or the rule was deleted.
    if (AppError.is(error)) return undefined;
    throw error;
  }
}
