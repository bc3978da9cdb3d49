/** The variables of a UPS, or upsd's error code, such as `DATA-STALE`. */
export type UpsReply = ReadonlyMap<string, string> | string;

/** Whether a response to one `LIST` command has ended. */
export function isWholeList(answer: Buffer): boolean {
  const text = answer.toString('latin1');
  return text.endsWith('\n') && (!text.startsWith('BEGIN LIST ') || /^END LIST /m.test(text));
}

/**
 * Parses the response to `LIST UPS`.
 * @throws {Error} for anything else
 */
export function parseUpsNames(text: string): string[] {
  return linesOf(text, 'UPS').flatMap((line) => /^UPS (\S+) "/.exec(line)?.[1] ?? []);
}

/**
 * Parses the response to `LIST VAR`.
 * @throws {Error} unless it is a list or an error code
 */
export function parseVariables(text: string): UpsReply {
  const code = /^ERR ([A-Z-]{1,64})/.exec(text)?.[1];
  if (code !== undefined) return code;
  return new Map(
    linesOf(text, 'VAR').flatMap((line) => {
      const [, name, value = ''] = /^VAR \S+ (\S+) "(.*)"$/.exec(line) ?? [];
      return name === undefined ? [] : [[name, value.replace(/\\(.)/g, '$1')] as const];
    }),
  );
}

function linesOf(text: string, list: string): string[] {
  const lines = text.trimEnd().split(/\r?\n/);
  if (lines[0]?.startsWith(`BEGIN LIST ${list}`) && lines.at(-1)?.startsWith(`END LIST ${list}`))
    return lines.slice(1, -1);
  throw new Error(`Unexpected response of upsd to LIST ${list}: ${lines[0]?.slice(0, 200)}`);
}
