/** Characters that require a shell. */
const SHELL_ONLY = /[|&;<>()`]/;

/**
 * Splits a command line with shell quoting and escaping, but without expansion.
 * @returns an error message if the text needs a shell
 */
export function splitArguments(text: string): string[] | string {
  const words: string[] = [];
  let word: string | undefined;
  for (let at = 0; at < text.length;) {
    const piece = pieceAt(text, at);
    if ('problem' in piece) return piece.problem;
    at = piece.end;
    if (piece.text !== undefined) word = (word ?? '') + piece.text;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  if (word !== undefined) words.push(word);
  return words.length === 0 ? 'no program specified' : words;
}

type Piece =
  | { readonly end: number /** Absent for a blank. */; readonly text?: string }
  | { readonly problem: string };

function pieceAt(text: string, at: number): Piece {
  const character = text[at] ?? '';
  if (/\s/.test(character)) return { end: at + 1 };
  if (character === '$') return macroAt(text, at);
  if (character === '\\') return { end: at + 2, text: text[at + 1] ?? '' };
  if (character === "'" || character === '"') return quotedAt(text, at, character);
  if (!SHELL_ONLY.test(character)) return { end: at + 1, text: character };
  return {
    problem: `an unquoted ${character} requires a shell, but commands run without one; move the command into a script`,
  };
}

/** Spaces and `|` inside a macro do not split the word. */
function macroAt(text: string, at: number): Piece {
  const [macro = '$'] = /^\$[A-Za-z_][\w.]*\s*(?:\|[^$]*)?\$/.exec(text.slice(at)) ?? [];
  if (macro === '$' && text[at + 1] === '(') {
    return {
      problem: '$( requires a shell, but commands run without one; move the command into a script',
    };
  }
  return { end: at + macro.length, text: macro };
}

function quotedAt(text: string, at: number, quote: string): Piece {
  let inner = '';
  for (let next = at + 1; next < text.length; next++) {
    const character = text[next] ?? '';
    if (character === quote) return { end: next + 1, text: inner };
    const follows = text[next + 1] ?? '';
    if (quote === '"' && character === '\\' && (follows === '"' || follows === '\\')) {
      inner += follows;
      next += 1;
    } else inner += character;
  }
  return { problem: `unclosed ${quote} at character ${at + 1}` };
}

const MACRO = /\$([A-Za-z_][\w.]*)\s*(?:\|([^$]*))?\$/g;

/**
 * Expands macros such as `$a.b | default$`. The result is always a single argument.
 * @returns the macro's name as `missing` if it has neither a value nor a default
 */
export function fillMacros(
  word: string,
  macroValue: (name: string) => string | undefined,
): { readonly text: string } | { readonly missing: string } {
  let missing: string | undefined;
  const text = word.replace(MACRO, (_macro, name: string, otherwise: string | undefined) => {
    const value = macroValue(name) ?? otherwise?.trim();
    if (value === undefined) missing ??= name;
    return value ?? '';
  });
  return missing === undefined ? { text } : { missing };
}
