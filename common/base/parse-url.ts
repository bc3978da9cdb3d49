/**
 * Use this instead of `URL.canParse`, which on Node.js 20 gives wrong results for Latin-1 text once
 * its caller has been optimised.
 * @returns undefined if the text is not a URL
 */
export function parseUrl(text: string, base?: string | URL): URL | undefined {
  try {
    return new URL(text, base);
  } catch {
    return undefined;
  }
}

export function isUrl(text: string): boolean {
  return parseUrl(text) !== undefined;
}
