/** A pack embedded in the executable. */
export interface BuiltInPack {
  /** The content of its YAML files, by path within the pack. */
  readonly texts: Readonly<Record<string, string>>;
  readonly collectors: BuiltInCode;
  readonly functions: BuiltInCode;
  readonly handlers: BuiltInCode;
}

/** Import functions by name. */
type BuiltInCode = Readonly<Record<string, () => Promise<{ readonly default?: unknown }>>>;

/** The build of the executable fills this in; everywhere else packs are files. */
export const builtInPacks: Readonly<Record<string, BuiltInPack>> = {};
