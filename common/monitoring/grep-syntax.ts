/** A quoted run, an escape, a class, a count without a minimum, or one character. */
export const PATTERN_TOKENS =
  /\\Q.*?(?:\\E|$)|\\[pP]\{[^}]*\}|\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]])*\]|\{,\d+\}|./gsu;

/** Ends with a class, so that the dash in `[\w-.]` starts no range. */
const WORD = '\\pL_\\pN';
const NON_ASCII_LETTER = /^(?![\0-~])\p{L}$/u;
const CLASSES: Readonly<Record<string, string>> = {
  '\\w': WORD,
  '[:alpha:]': '\\pL',
  '[:alnum:]': '\\pL\\pN',
  '[:upper:]': '\\p{Lu}',
  '[:lower:]': '\\p{Ll}',
};

/** Rewrites what RE2 accepts but reads otherwise than `grep -E`, for which all letters form words. */
export function withGrepSyntax(pattern: string): string {
  const tokens = pattern.match(PATTERN_TOKENS) ?? [];
  return tokens
    .map((token, at) =>
      ['\\b', '\\<', '\\>'].includes(token)
        ? boundary(token, tokens[at - 1] ?? '', tokens[at + 1] ?? '')
        : rewritten(token),
    )
    .join('');
}

function rewritten(token: string): string {
  if (token === '\\w') return `[${WORD}]`;
  if (token === '\\W') return `[^${WORD}]`;
  if (token.startsWith('{,')) return token.replace('{', '{0');
  if (!token.startsWith('[')) return token;
  return token.replace(/\[:\w+:\]|\\./g, (part) => CLASSES[part] ?? part);
}

function boundary(token: string, before: string, after: string): string {
  if (NON_ASCII_LETTER.test(after)) return `(?:^|[^${WORD}])`;
  if (NON_ASCII_LETTER.test(before)) return `(?:$|[^${WORD}])`;
  // RE2 reads `\<` as the character, which a pattern for XML may rely on.
  return token === '\\b' ? token : `(?:${token.slice(1)}|\\b)`;
}
