import type { PackFileKind, PackLevel, PackManifest } from '@/common/base/pack';
import type { ParameterDefinition, ParameterValue } from '@/common/base/parameter';

/** All packs of this machine, the four levels laid over one another. */
export interface PackTree {
  /** By name. */
  readonly packs: readonly Pack[];
  /** Those of which no manifest can be read. */
  readonly lost: readonly LostPack[];
  /** What is wrong anywhere; what it concerns is left out, or its last good version holds. */
  readonly faults: readonly PackError[];
}

export interface Pack {
  readonly name: string;
  readonly manifest: PackManifest;
  /** The strongest level that has something of it. */
  readonly level: PackLevel;
  /** Every directory that it is made of, the strongest first. */
  readonly directories: readonly PackDirectoryAt[];
  /** By name. */
  readonly parameters: readonly PackParameter[];
  /** The files in force, by name; those switched off are in it too. */
  readonly files: Readonly<Record<PackFileKind, readonly PackFile[]>>;
  readonly collectors: readonly PackCodeFile[];
  readonly handlers: readonly PackCodeFile[];
  /** Texts that handlers and generators write, of the strongest level that has them. */
  readonly templates: readonly PackTemplate[];
  /** Files of a kind that is not loaded, such as the Python of the original. */
  readonly notLoaded: readonly string[];
}

export interface LostPack {
  readonly name: string;
  /** A sentence that begins with the place. */
  readonly reason: string;
  readonly collectors: readonly string[];
}

export interface PackDirectoryAt {
  readonly level: PackLevel;
  readonly path: string;
}

/** An active definition, parsed but not yet interpreted. */
export interface PackFile {
  readonly kind: PackFileKind;
  readonly pack: string;
  /** The path below its folder without the suffix: `memory`, `disks/full`. */
  readonly name: string;
  readonly path: string;
  readonly level: PackLevel;
  /** The word above the definition in the original's form (`check`, `service`, `detector`). */
  readonly root: string | undefined;
  /** The content below `root`, without `enabled`. */
  readonly document: unknown;
  /** `false` in the file switches it off. */
  readonly enabled: boolean;
  /** The location of `keys` in `document`, such as `/…/memory.yaml:3:7`. */
  at(keys: readonly PropertyKey[]): string;
  /** The files that it overrides, highest level first. */
  readonly hides: readonly PackFilePlace[];
}

/** The parts of a file needed to compile a definition. */
export type DefinitionFile = Pick<
  PackFile,
  'name' | 'pack' | 'path' | 'level' | 'root' | 'document' | 'at'
> &
  Partial<Pick<PackFile, 'hides'>>;

export interface PackFilePlace {
  readonly level: PackLevel;
  readonly path: string;
}

/** A file that the agent imports: a collector or a handler. */
export interface PackCodeFile {
  readonly name: string;
  readonly path: string;
  readonly level: PackLevel;
  readonly hides: readonly PackFilePlace[];
  /** Changes when the file does. */
  readonly fingerprint: string;
  load(): Promise<{ readonly default?: unknown }>;
}

/** A file `templates/<name>.tpl` or `generators/templates/<name>`. */
export interface PackTemplate {
  /** With its suffix. */
  readonly name: string;
  /** @throws {Error} when it cannot be read */
  text(): string;
}

/** A parameter with the value in force. */
export interface PackParameter {
  readonly name: string;
  readonly definition: ParameterDefinition;
  readonly value: ParameterValue;
  /** Who says so. */
  readonly level: PackLevel;
  /** Where: `/…/parameters.yaml:3:7`. */
  readonly place: string;
  /** What weaker levels say, the strongest first. */
  readonly hides: readonly OverriddenValue[];
}

export interface OverriddenValue {
  readonly level: PackLevel;
  readonly place: string;
  readonly value: ParameterValue;
}

export interface PackError {
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  /** A sentence that begins with `file:line:column`. */
  readonly message: string;
}

/**
 * Validates a parsed YAML file. Returns an error that begins with `file.at(…)`, or `undefined`. An
 * invalid file is treated as unreadable.
 */
export type PackFileValidator = (file: PackFile) => string | undefined;

export type PackFileValidators = Partial<Readonly<Record<PackFileKind, PackFileValidator>>>;
