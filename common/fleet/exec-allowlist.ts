/**
 * Whether an allowlist entry matches the whole command. Entries are words separated by spaces.
 * `*` matches any text within one argument, and a final `**` matches all remaining arguments.
 */
export function isCommandAllowed(words: readonly string[], allowlist: readonly string[]): boolean {
  return allowlist.some((entry) => {
    const patterns = entry.trim().split(/\s+/);
    const isOpen = patterns.at(-1) === '**';
    const fixed = isOpen ? patterns.slice(0, -1) : patterns;
    const hasLength = isOpen ? words.length >= fixed.length : words.length === fixed.length;
    return hasLength && fixed.every((pattern, at) => matchesPattern(words[at] ?? '', pattern));
  });
}

/** `*` never matches `/` or a `..` segment, and cannot introduce an option. */
export function matchesPattern(text: string, pattern: string): boolean {
  if (!pattern.includes('*')) return text === pattern;
  if (text.startsWith('-') && !pattern.startsWith('-')) return false;
  const [segments, patterns] = [text.split('/'), pattern.split('/')];
  return (
    segments.length === patterns.length &&
    segments.every((segment, at) => segment !== '..' && matchesGlob(segment, patterns[at] ?? ''))
  );
}

function matchesGlob(text: string, pattern: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return text === first;
  let at = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, at);
    if (found === -1) return false;
    at = found + part.length;
  }
  return text.startsWith(first) && text.endsWith(last) && at + last.length <= text.length;
}
