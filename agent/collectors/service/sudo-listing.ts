/** A command of `sudo -ll`, with the entry that it belongs to. */
export interface ListedCommand {
  /** After `!` for an exception. */
  readonly command: string;
  readonly users: readonly string[];
  readonly groups: readonly string[];
  /** Such as `!authenticate`, and the names of other fields, such as `NotAfter`. */
  readonly options: readonly string[];
}

export interface SudoListing {
  /** In the order of sudoers, where the last match decides. */
  readonly commands: readonly ListedCommand[];
  /** The Defaults that apply to the user, such as `!authenticate`. sudo-rs lists none. */
  readonly defaults: readonly string[];
  /** The text of those that apply only to some commands or target users. */
  readonly boundDefaults: string;
}

const DENIED = /^User \S+ is not allowed to run sudo on \S+$/m;
const ALLOWED = /^User \S+ may run the following commands on \S+:$/m;

/** Parses `sudo -ll -U` of sudo and sudo-rs. Returns `undefined` for any other output. */
export function parseSudoListing(output: string): SudoListing | undefined {
  const [head = '', body] = output.split(ALLOWED);
  if (body === undefined)
    return DENIED.test(output) ? { commands: [], defaults: [], boundDefaults: '' } : undefined;
  const [matching = '', boundDefaults = ''] = head.split(/^Runas and Command-specific .*$/m);
  const entries = body.split(/^(?:Sudoers entry|\w+ Role):.*$/m).map(commandsOf);
  if (entries.length < 2 || entries.includes(undefined)) return undefined;
  return {
    commands: entries.flatMap((each) => each ?? []),
    // Warnings may precede the heading.
    defaults: listOf(matching.split(/^Matching Defaults .*$/m)[1] ?? ''),
    boundDefaults,
  };
}

function commandsOf(entry: string): ListedCommand[] | undefined {
  if (entry.trim() === '') return [];
  // Long lines are wrapped unless the output is a pipe.
  const [head = '', list] = entry.replace(/\n {5,}/g, ' ').split(/^ {4}Commands:$/m);
  if (list === undefined) return undefined;
  const fields = [...head.matchAll(/^ {4}(\w+): ?(.*)$/gm)];
  const valuesOf = (name: string): string[] =>
    fields.flatMap(([, field, values = '']) => (field === name ? listOf(values) : []));
  const others = fields
    .map(([, field = '']) => field)
    .filter((field) => !/^(?:RunAsUsers|RunAsGroups|Options)$/.test(field));
  const shared = {
    users: valuesOf('RunAsUsers'),
    groups: valuesOf('RunAsGroups'),
    options: [...valuesOf('Options'), ...others],
  };
  return list
    .split(/^\t/m)
    .map((command) => command.trim().replace(/\s+/g, ' '))
    .filter((command) => command !== '')
    .map((command) => ({ ...shared, command }));
}

function listOf(text: string): string[] {
  return (text.match(/(?:\\.|"[^"]*"|[^,])+/gs) ?? []).map((each) => each.trim()).filter(Boolean);
}
