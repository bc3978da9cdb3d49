import type { CommandSyntax } from './command';
import { describeOption, optionFlag } from './option-form';

export interface OptionOutline {
  /** Such as `--dry-run`. */
  readonly flag: string;
  readonly help: string;
  readonly hasValue: boolean;
  readonly choices: readonly string[];
}

/** A command or a group of commands as plain data, for help and completion. */
export interface CommandOutline extends Omit<CommandSyntax, 'options' | 'arguments'> {
  /** Such as `NAME` and `[VALUE]`. */
  readonly arguments: readonly string[];
  /** The values of those arguments that have a fixed set. */
  readonly choices: readonly string[];
  readonly options: readonly OptionOutline[];
  readonly isGroup?: boolean;
}

export function outlineCommand(command: CommandSyntax): CommandOutline {
  const { path, summary, isHidden = false, aliasFor } = command;
  return {
    path,
    summary,
    isHidden,
    aliasFor,
    arguments: Object.entries(command.arguments).map(([name, schema]) =>
      describeOption(schema).isOptional ? `[${name.toUpperCase()}]` : name.toUpperCase(),
    ),
    choices: Object.values(command.arguments).flatMap((schema) => describeOption(schema).choices),
    options: Object.entries(command.options).map(([name, schema]) => {
      const { kind, help, choices } = describeOption(schema);
      return { flag: optionFlag(name, schema), help, hasValue: kind !== 'flag', choices };
    }),
  };
}

export function outlineGroup(path: string, summary: string): CommandOutline {
  return { path, summary, arguments: [], choices: [], options: [], isGroup: true };
}

/** The command or group with the longest path that the words start with. */
export function findOutline(
  outlines: readonly CommandOutline[],
  words: readonly string[],
): CommandOutline | undefined {
  return outlines
    .filter(({ path }) => path.split(' ').every((word, at) => word === words[at]))
    .sort((one, other) => other.path.length - one.path.length)[0];
}

/** Everything that a group lists, at any depth. Only a hidden group lists aliases. */
export function listedBelow(
  outlines: readonly CommandOutline[],
  group: CommandOutline,
): CommandOutline[] {
  const prefix = group.path === '' ? '' : `${group.path} `;
  return outlines.filter(
    ({ path, isHidden }) => path.startsWith(prefix) && (group.isHidden || !isHidden),
  );
}

/** The first sentence of a summary, without details such as exit codes. */
export function shortSummary(summary: string): string {
  return summary.replace(/(?<=\.) [A-Z].*$/s, '');
}
