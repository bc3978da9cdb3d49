import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { PARAMETER_NAME_FORM } from '@/common/base/parameter';
import { RECORDINGS } from '../pack-recording';
import {
  forCopy,
  PARAMETERS_FILE,
  parametersAsComments,
  parametersDefined,
  withParameters,
} from './level-parameters';
import { mergeTexts } from './merge-texts';
import { withoutValues, withValues } from './set-values';

const pack = z.string().regex(PACK_NAME_FORM, 'expected a pack name');

/** Pack operations at a level, other than direct file writes. */
export const packEdit = z.discriminatedUnion('does', [
  /** Copies an inherited file for editing. Without a file, writes the parameters as comments. */
  z.strictObject({
    does: z.literal('overload'),
    pack,
    file: z.string().min(1).max(200).optional(),
  }),
  /** Sets parameters using command-line syntax: `memory_warning=95`. */
  z.strictObject({
    does: z.literal('set'),
    pack,
    values: z
      .array(
        z
          .string()
          .max(4_200)
          .regex(/^[\w-]+=/, 'expected name=value'),
      )
      .max(200),
    /** Parameters to unset, so that they are inherited. */
    without: z.array(z.string().regex(PARAMETER_NAME_FORM)).max(200).optional(),
  }),
  /** Copies a pack's definitions to a new pack. */
  z.strictObject({ does: z.literal('copy'), pack, name: pack }),
  /** Deletes the pack from this level. */
  z.strictObject({ does: z.literal('delete'), pack }),
  /** Copies a pack from a higher level, which keeps its own files. */
  z.strictObject({ does: z.literal('promote'), pack, from: z.string().min(1).max(80) }),
  /** Merges updates to built-in files with this level's changes. */
  z.strictObject({ does: z.literal('update'), pack }),
]);

export type PackEdit = z.infer<typeof packEdit>;

/** Files by their path, with the pack's name first: `linux/checks/memory.yaml`. */
export type PackTexts = ReadonlyMap<string, string>;

export interface PackLevels {
  /** The level that is edited. */
  readonly present: PackTexts;
  /** Lower levels in ascending precedence, starting with the built-in packs. */
  readonly below: readonly [shipped: PackTexts, ...others: PackTexts[]];
  /** The source of a promotion. */
  readonly from?: PackTexts;
  /** The built-in text that each file is based on, if known. */
  readonly origins: PackTexts;
}

export interface EditedFile {
  readonly path: string;
  /** Null for a deleted file. */
  readonly text: string | null;
}

/** The result of an edit, for review before deployment. */
export interface PackEdited {
  readonly changes: readonly EditedFile[];
  /** Files that are up to date with the built-in version. */
  readonly follows: readonly string[];
  /** Files with merge conflicts that need manual resolution. */
  readonly conflicts: readonly string[];
  /** Steps that could not be completed. */
  readonly notes: readonly string[];
}

const NOTHING: PackEdited = { changes: [], follows: [], conflicts: [], notes: [] };
/** Files that can be copied between levels. Excludes code, since collector names must be unique. */
const DEFINITION = /\.(?:ya?ml|tpl|md)$/;

/** @throws {AppError} NOT_FOUND or CONFLICT, with a message that describes what exists */
export function editPack(edit: PackEdit, levels: PackLevels): PackEdited {
  switch (edit.does) {
    case 'overload':
      return overload(edit, levels);
    case 'set':
      return setValues(edit, levels);
    case 'copy':
      return copy(edit, levels);
    case 'delete': {
      const own = filesOf(edit.pack, levels.present);
      if (own.length === 0) throw hasNothing(edit.pack);
      return { ...NOTHING, changes: own.map(([path]) => ({ path, text: null })) };
    }
    case 'promote': {
      const { present, from = new Map() } = levels;
      return { ...NOTHING, changes: promote(edit.pack, from, present) };
    }
    case 'update':
      return update(edit.pack, levels);
  }
}

/** A pack's files at the lower levels, each with the text from which an override of it starts. */
export function inheritedFiles(name: string, below: PackLevels['below']): EditedFile[] {
  const levels = { present: new Map(), below, origins: new Map() };
  return filesOf(name, effectiveFiles(below)).flatMap(
    ([path]) =>
      overload({ does: 'overload', pack: name, file: path.slice(name.length + 1) }, levels).changes,
  );
}

function promote(name: string, from: PackTexts, to: PackTexts): readonly EditedFile[] {
  const own = filesOf(name, from);
  if (own.length === 0) throw hasNothing(name);
  return own
    .map(([path, text]) => {
      const present = to.get(path);
      const isLaid = present !== undefined && path === `${name}/${PARAMETERS_FILE}`;
      return { path, text: isLaid ? withParameters(present, text) : text };
    })
    .filter(({ path, text }) => to.get(path) !== text);
}

function overload(
  { pack: name, file }: Extract<PackEdit, { does: 'overload' }>,
  { present, below }: PackLevels,
): PackEdited {
  const laid = effectiveFiles(below);
  const files = filesOf(name, laid).map(([path]) => path.slice(name.length + 1));
  if (files.length === 0) throw noPack(name, laid);
  const wanted = file ?? PARAMETERS_FILE;
  const path = `${name}/${wanted}`;
  if (present.has(path)) throw new AppError('CONFLICT', `${path} already exists: edit it instead.`);
  const text = laid.get(path);
  if (wanted === PARAMETERS_FILE) {
    const defined = parametersDefined(below[0].get(path) ?? text ?? '');
    const written = parametersAsComments(`Parameters of the pack ${name}`, defined);
    return { ...NOTHING, changes: [{ path, text: written }] };
  }
  if (text === undefined) {
    const near = nearest(wanted.slice(0, 100), files);
    const hint =
      near === undefined ? `expected one of ${files.join(', ')}` : `did you mean ${near}`;
    throw new AppError('NOT_FOUND', `The pack ${name} has no file ${wanted}; ${hint}.`);
  }
  return { ...NOTHING, changes: [{ path, text }], follows: [path] };
}

function setValues(
  { pack: name, values, without = [] }: Extract<PackEdit, { does: 'set' }>,
  { present, below }: PackLevels,
): PackEdited {
  const levels = [...below, present];
  const laid = effectiveFiles(levels);
  if (filesOf(name, laid).length === 0) throw noPack(name, laid);
  const path = `${name}/${PARAMETERS_FILE}`;
  const texts = levels.flatMap((level) => level.get(path) ?? []);
  const before = present.get(path) ?? '';
  const set = values.length === 0 ? before : withValues(before, texts, values);
  const text = withoutValues(set, without);
  return { ...NOTHING, changes: (text ?? '') === before ? [] : [{ path, text }] };
}

function copy(
  { pack: from, name: to }: Extract<PackEdit, { does: 'copy' }>,
  { present, below }: PackLevels,
): PackEdited {
  const levels = [...below, present];
  const laid = effectiveFiles(levels);
  const files = filesOf(from, laid);
  if (files.length === 0) throw noPack(from, laid);
  if (filesOf(to, laid).length > 0) {
    throw new AppError('CONFLICT', `Pack ${to} already exists: choose another name.`);
  }
  const changes = files.map(([path, text]) => {
    const file = path.slice(from.length + 1);
    if (file === 'pack.yaml') text = text.replace(/^name:.*$/m, `name: ${to}`);
    if (file === PARAMETERS_FILE) {
      text = levels.flatMap((level) => level.get(path) ?? []).reduce(withParameters);
      text = forCopy(text);
    }
    // Point the copy's roles at its own checks.
    return { path: `${to}/${file}`, text: text.replaceAll(`checks.${from}.`, `checks.${to}.`) };
  });
  return { ...NOTHING, changes };
}

function update(name: string, { present, below: [shipped], origins }: PackLevels): PackEdited {
  const own = filesOf(name, present);
  if (own.length === 0) throw hasNothing(name);
  const updated = own
    // Parameters merge by name, so new ones are inherited automatically.
    .filter(([path]) => !path.endsWith(`/${PARAMETERS_FILE}`))
    .map(([path, text]) => updateFile(path, text, shipped.get(path), origins.get(path)));
  const changes = updated.flatMap(({ change }) => change ?? []);
  return {
    changes,
    follows: changes.map(({ path }) => path),
    conflicts: updated.flatMap(({ conflict }) => conflict ?? []),
    notes: updated.flatMap(({ note }) => note ?? []),
  };
}

interface UpdatedFile {
  readonly change?: EditedFile;
  readonly conflict?: string;
  readonly note?: string;
}

/** @param base the built-in text that the file is based on */
function updateFile(path: string, text: string, fresh?: string, base?: string): UpdatedFile {
  if (fresh === text || fresh === base) return {};
  if (fresh === undefined)
    return { note: `${path} is no longer in the built-in pack; your copy is retained.` };
  if (base === undefined) {
    return { note: `${path}: the base version is unknown; compare it manually.` };
  }
  const merged = mergeTexts(text, base, fresh, 'shipped');
  if (merged.text === text) return {};
  const change = { path, text: merged.text };
  return merged.isConflict ? { change, conflict: path } : { change };
}

/** The effective files. The highest level wins for each path. */
function effectiveFiles(levels: readonly PackTexts[]): PackTexts {
  return new Map(levels.flatMap((level) => [...level]));
}

function filesOf(name: string, texts: PackTexts): readonly (readonly [string, string])[] {
  return [...texts]
    .filter(([path]) => path.startsWith(`${name}/`) && DEFINITION.test(path))
    .filter(([path]) => !path.startsWith(`${name}/${RECORDINGS}/`))
    .sort(([one], [other]) => (one < other ? -1 : 1));
}

function hasNothing(name: string): AppError {
  return new AppError('NOT_FOUND', `Pack ${name} has no files at this level.`);
}

function noPack(name: string, texts: PackTexts): AppError {
  const names = [...new Set([...texts.keys()].map((path) => path.split('/', 1)[0] ?? ''))];
  const near = nearest(name, names);
  const hint = near === undefined ? `expected one of ${names.join(', ')}` : `did you mean ${near}`;
  return new AppError('NOT_FOUND', `Pack ${name} not found; ${hint}.`);
}
