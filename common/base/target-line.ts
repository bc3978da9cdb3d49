const WORD = /([a-z_]+=)'([^']*)'(?=\s|$)|(?:[^\s"]|"(?:\\"|[^"])*"?)+/g;

/**
 * Splits `target option=value …` into words. Double quotes group text and `\"` is a literal quote.
 * A value in single quotes, or a JSON object, is kept as written.
 */
export function splitTarget(line: string): string[] {
  return [...line.matchAll(WORD)].map(([word, option, literal]) => {
    if (option !== undefined) return `${option}${literal}`;
    return /^[a-z_]+=(?:\{|\[[{"])/.test(word) ? word : word.replace(/\\(")|"/g, '$1');
  });
}

/** Describes the first unknown option, without its value, which may be a credential. */
export function unknownOption(
  words: readonly string[],
  known: readonly string[],
): string | undefined {
  const index = words.findIndex((word) => !known.some((name) => word.startsWith(`${name}=`)));
  if (index === -1) return undefined;
  const name = /^[\w-]+=/.exec(words[index] ?? '')?.[0] ?? `at position ${index + 1}`;
  return `unknown option ${name}; available: ${known.map((each) => `${each}=`).join(', ')}`;
}
