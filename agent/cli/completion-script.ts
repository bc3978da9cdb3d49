import {
  type CommandOutline,
  listedBelow,
  outlineGroup,
  shortSummary,
} from '@/common/node/cli/command-outline';

export const SHELLS = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof SHELLS)[number];

/** Commands whose argument is completed with `opsbro GROUP list --names`, and that group. */
const NAME_SOURCES: Readonly<Record<string, string>> = {
  'collectors show': 'collectors',
  'collectors run': 'collectors',
  'collectors wait-ok': 'collectors',
  'packs show': 'packs',
  'packs overload': 'packs',
};

/** What may follow a command or group. Each field becomes a shell variable. */
type Candidates = {
  /** Subcommands, or the choices of an argument. */
  readonly operands: readonly string[];
  readonly flags: readonly string[];
  /** The flags that have a value. */
  readonly valued: readonly string[];
  /** Such as `--state=alive`. */
  readonly choices: readonly string[];
  /** See `NAME_SOURCES`. */
  readonly lister: readonly string[];
};

/** Joins a word and its description in a shell's format. */
type Describe = (word: string, summary: string) => string;

/**
 * Generates the completion script for `opsbro`. In every shell, `_opsbro_at` sets the `Candidates`
 * of a command path, and `_opsbro` follows the typed words to the longest path. File names are
 * offered where there are no candidates.
 */
export function completionScript(shell: Shell, outlines: readonly CommandOutline[]): string {
  const write = { bash: bashScript, zsh: zshScript, fish: fishScript }[shell];
  return write(outlines);
}

function candidateTable(
  outlines: readonly CommandOutline[],
  describe: Describe,
): [string, Candidates][] {
  const typable = outlines.filter((one) => !one.isHidden || one.isGroup || one.aliasFor);
  return [outlineGroup('', ''), ...typable].map((outline) => {
    const { path, options } = outline;
    const subcommands = listedBelow(outlines, outline).flatMap((below) => {
      const name = below.path.slice(path.length).trim();
      return name.includes(' ') ? [] : describe(name, shortSummary(below.summary));
    });
    const lister = NAME_SOURCES[path];
    const candidates: Candidates = {
      operands: [...subcommands, ...outline.choices],
      flags: [...options, { flag: '--help', help: 'Show help.' }].map(({ flag, help }) =>
        describe(flag, shortSummary(help)),
      ),
      valued: options.filter(({ hasValue }) => hasValue).map(({ flag }) => flag),
      choices: options.flatMap(({ flag, choices }) => choices.map((one) => `${flag}=${one}`)),
      lister: lister === undefined ? [] : [lister],
    };
    return [`opsbro ${path}`.trim(), candidates];
  });
}

/** For bash and zsh. `_opsbro_find` receives the words before the cursor. */
function lookupFunctions(outlines: readonly CommandOutline[], describe: Describe): string {
  const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
  const cases = candidateTable(outlines, describe).map(([path, candidates]) => {
    const lists = Object.entries(candidates).map(
      ([name, words]) => `${name}=(${words.map(quote).join(' ')})`,
    );
    return `    ${quote(path)}) ${lists.join('; ')} ;;`;
  });
  return `_opsbro_at() {
  case "$1" in
${cases.join('\n')}
    *) return 1 ;;
  esac
}
_opsbro_find() {
  local found='' word
  _opsbro_at opsbro
  for word in "$@"; do
    case "$word" in help | -D | --debug | --no-color) continue ;; esac
    _opsbro_at "opsbro$found $word" || break
    found="$found $word"
  done
  case "$found $*" in ' packs '*' --scope'*) _opsbro_at "opsbro server$found" || true ;; esac
}`;
}

function bashScript(outlines: readonly CommandOutline[]): string {
  return `# opsbro completion bash > /etc/bash_completion.d/opsbro
${lookupFunctions(outlines, (word) => word)}
_opsbro() {
  local word="\${COMP_WORDS[COMP_CWORD]}" previous="\${COMP_WORDS[COMP_CWORD-1]}" one
  local -a operands flags valued choices lister offered=()
  _opsbro_find "\${COMP_WORDS[@]:1:COMP_CWORD-1}"
  # Bash splits --flag=value into three words.
  [[ "$word" != = ]] || word=''
  [[ "$previous" != = ]] || previous="\${COMP_WORDS[COMP_CWORD-2]}"
  if [[ " \${valued[*]} " == *" $previous "* ]]; then
    for one in "\${choices[@]}"; do [[ "$one" != "$previous="* ]] || offered+=("\${one#*=}"); done
  elif [[ "$word" == -* ]]; then
    offered=("\${flags[@]}")
  elif [[ -n "\${lister[*]}" ]]; then
    while read -r one; do offered+=("$one"); done < <(opsbro "$lister" list --names 2>/dev/null)
  else
    offered=("\${operands[@]}")
  fi
  COMPREPLY=()
  for one in "\${offered[@]}"; do [[ "$one" != "$word"* ]] || COMPREPLY+=("$one"); done
}
complete -o default -F _opsbro opsbro`;
}

function zshScript(outlines: readonly CommandOutline[]): string {
  return `#compdef opsbro
# opsbro completion zsh > "\${fpath[1]}/_opsbro"
${lookupFunctions(outlines, (word, summary) => `${word}:${summary}`)}
_opsbro() {
  local previous="$words[CURRENT-1]"
  local -a operands flags valued choices lister offered
  _opsbro_find "\${(@)words[2,CURRENT-1]}"
  compset -P 1 '--*=' && previous="\${IPREFIX%=}"
  if [[ " $valued " == *" $previous "* ]]; then
    offered=(\${\${(M)choices:#$previous=*}#*=})
  elif [[ "$PREFIX" == -* ]]; then
    offered=($flags)
  elif (( $#lister )); then
    offered=($(opsbro $lister list --names 2>/dev/null))
  else
    offered=($operands)
  fi
  if (( $#offered )); then _describe opsbro offered; else _files; fi
}
# Loaded from fpath, this file is the body of the first call.
if [[ "$zsh_eval_context[-1]" == loadautofunc ]]; then _opsbro; else compdef _opsbro opsbro; fi`;
}

function fishScript(outlines: readonly CommandOutline[]): string {
  const quote = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;
  const table = candidateTable(outlines, (word, summary) => `${word}\t${summary}`);
  const cases = table.map(([path, candidates]) => {
    const lists = Object.entries(candidates).map(([name, words]) =>
      ['set', name, ...words.map(quote)].join(' '),
    );
    return `    case ${quote(path)}; ${lists.join('; ')}`;
  });
  return `# opsbro completion fish > ~/.config/fish/completions/opsbro.fish
function _opsbro_at --no-scope-shadowing
  switch $argv[1]
${cases.join('\n')}
    case '*'; return 1
  end
  return 0
end
function _opsbro
  set -l operands; set -l flags; set -l valued; set -l choices; set -l lister; set -l offered
  set -l typed (commandline -opc)
  set -l current (commandline -ct)
  set -l found ''
  _opsbro_at opsbro
  for word in $typed[2..]
    contains -- $word help -D --debug --no-color; and continue
    _opsbro_at "opsbro$found $word"; or break
    set found "$found $word"
  end
  string match -q -- ' packs * --scope*' "$found $typed"; and _opsbro_at "opsbro server$found"
  if contains -- $typed[-1] $valued
    set offered (string replace -f -- "$typed[-1]=" '' $choices '')
  else if set -l flag (string match -r -- '^--[^=]+=' "$current")
    set offered (string match -- "$flag*" $choices '')
    set -q offered[1]; or set offered $flag(__fish_complete_path (string replace -- $flag '' $current))
  else if string match -q -- '-*' "$current"
    set offered $flags
  else if set -q lister[1]
    set offered (opsbro $lister list --names 2>/dev/null)
  else
    set offered $operands
  end
  if set -q offered[1]
    printf '%s\\n' $offered
  else
    __fish_complete_path "$current"
  end
end
complete -c opsbro -f -a '(_opsbro)'`;
}
