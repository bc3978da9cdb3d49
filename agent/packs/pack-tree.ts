import type { PackFileKind, PackLevel, PackManifest } from '@/common/base/pack';
import type { PackService } from '@/common/base/pack-service';
import type { ParameterDefinition, ParameterValue } from '@/common/base/parameter';
import type { RuleModes } from '@/common/compliance/rule-modes';

/** All packs of this host, with the four levels merged. */
export interface PackTree {
  /** By name. */
  readonly packs: readonly Pack[];
  /** Packs without a readable manifest. */
  readonly lost: readonly LostPack[];
  /** All errors. Affected files are skipped or keep their last valid version. */
  readonly faults: readonly PackError[];
  /** Ignored keys and files. They never reject a revision or change an exit code. */
  readonly warnings: readonly PackError[];
}

export interface Pack {
  readonly name: string;
  readonly manifest: PackManifest;
  /** The highest level that contributes to it. */
  readonly level: PackLevel;
  /** No file of it comes from a server or a peer. */
  readonly isFromHost?: boolean;
  /** All of its directories, highest precedence first. */
  readonly directories: readonly PackDirectoryAt[];
  /** By name. */
  readonly parameters: readonly PackParameter[];
  /** The effective files by name, including disabled ones. */
  readonly files: Readonly<Record<PackFileKind, readonly PackFile[]>>;
  readonly ruleModes?: RuleModes;
  readonly collectors: readonly PackCodeFile[];
  readonly handlers: readonly PackCodeFile[];
  /** Handler and generator templates, each from its highest level. */
  readonly templates: readonly PackTemplate[];
  /** Unsupported files, such as the original's Python code. */
  readonly notLoaded: readonly string[];
}

export interface LostPack {
  readonly name: string;
  /** A message that starts with the location. */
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
  /** The root key in the original's format: `check`, `service` or `detector`. */
  readonly root: string | undefined;
  /** The content below `root`, without `enabled`. */
  readonly document: unknown;
  /** The document with numbers such as `8.10` as their typed text. */
  readonly spellings?: unknown;
  /** `false` in the file switches it off. */
  readonly enabled: boolean;
  /** The location of `keys` in `document`, such as `/…/memory.yaml:3:7`. */
  at(keys: readonly PropertyKey[]): string;
  /** The files that it overrides, highest level first. */
  readonly hides: readonly PackFileLocation[];
  /** The document of the lowest file that it overrides. */
  readonly overridden?: unknown;
  /** Set for the availability check of its pack's service. */
  readonly service?: DeclaredService;
}

export interface DeclaredService extends PackService {
  /** The pack's built-in collector remembers the service. */
  readonly isBuiltIn: boolean;
}

/** The parts of a file needed to compile a definition. */
export type DefinitionFile = Pick<
  PackFile,
  'name' | 'pack' | 'path' | 'level' | 'root' | 'document' | 'spellings' | 'at'
> &
  Partial<Pick<PackFile, 'hides' | 'overridden' | 'service'>>;

export interface PackFileLocation {
  readonly level: PackLevel;
  readonly path: string;
}

/** A file that the agent imports: a collector or a handler. */
export interface PackCodeFile {
  readonly name: string;
  readonly path: string;
  readonly level: PackLevel;
  readonly hides: readonly PackFileLocation[];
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

/** A parameter and its effective value. */
export interface PackParameter {
  readonly name: string;
  readonly definition: ParameterDefinition;
  readonly value: ParameterValue;
  /** A mapping's value with numbers such as `8.10` as their typed text. */
  readonly spellings?: unknown;
  /** The level that sets the value. */
  readonly level: PackLevel;
  /** Its location: `/…/parameters.yaml:3:7`. */
  readonly place: string;
  /** The overridden values, highest level first. */
  readonly hides: readonly OverriddenValue[];
  /** Why a secret from the server must not be used. */
  readonly withheld?: string;
  /** A secret from the server, for rules, and the files that it was entered for. */
  readonly stored?: { readonly files: readonly string[]; reveal(): string };
}

export interface OverriddenValue {
  readonly level: PackLevel;
  readonly place: string;
  readonly value: ParameterValue;
}

/** A parameter value, or a file that only enables or disables a definition. */
export interface PackOverride {
  readonly pack: string;
  readonly kind: PackFileKind | 'parameters';
  readonly name: string;
  /** The highest level to whose definitions it applies. */
  readonly level: PackLevel;
  readonly value?: unknown;
}

/** For a server's validation: whether to skip an override whose definition is missing. */
export type IsOnHosts = (override: PackOverride) => boolean;

export interface PackError {
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  /** A sentence that begins with `file:line:column`. */
  readonly message: string;
  /** Set for a problem that depends on the host, which a server cannot judge from the files. */
  readonly code?: 'missing-pack' | 'no-node-settings';
}

/**
 * Validates a parsed YAML file. Returns an error that begins with `file.at(…)`, or `undefined`. An
 * invalid file is treated as unreadable.
 */
export type PackFileValidator = (file: PackFile) => string | undefined;

export type PackFileValidators = Partial<Readonly<Record<PackFileKind, PackFileValidator>>>;
