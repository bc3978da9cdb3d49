const CODES = new RegExp(
  [
    String.raw`\x1b\[[0-?]*[ -/]*[@-~]`,
    // A link or a window title.
    String.raw`\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)`,
    // Part of `tput sgr0`.
    String.raw`\x1b\(B|\x0f`,
    // As escaped by rsyslog and in JSON.
    String.raw`(?:#033|\\u001[bB])(?:\[[\d;:]*[mK]|\(B)`,
  ].join('|'),
  'g',
);

/** A log line as a terminal shows it. */
export function withoutColours(line: string): string {
  return line.replace(CODES, '');
}

/** Whether a pattern refers to the escape character. */
export function namesEscape(pattern: string): boolean {
  return pattern.includes('\x1b') || /\\(?:x\{?0*1b|0?33)/i.test(pattern);
}
