/** One command that a sudoers entry allows. */
export interface SudoGrant {
  /** A user name, `%group` or `ALL`. */
  readonly who: string;
  /** The first target user. */
  readonly target: string;
  /** With single spaces. It may be `ALL` or an alias, or have wildcards. */
  readonly command: string;
  readonly isPasswordless: boolean;
}

const WHO = String.raw`(?:ALL|%?[a-z_][\w.-]*)`;
const GRANT = new RegExp(String.raw`^\s*(${WHO}(?:\s*,\s*${WHO})*)\s+ALL\s*=(.*)`);
const ITEM = /(?:\([^)]*\)|\\.|[^,])+/g;
const COMMAND = /^\s*(?:\(([^)]*)\))?\s*((?:[A-Z_]+\s*:\s*)*)(.*)$/;

/** The grants to named users and groups on every host. Other lines are skipped. */
export function parseGrants(text: string): SudoGrant[] {
  const lines = text
    .replace(/(?<!\S)#(?!\d).*/g, '')
    .replace(/\\[ \t]*\n/g, ' ')
    .split('\n');
  return lines.flatMap((line) => {
    const [, names = '', list = ''] = GRANT.exec(line) ?? [];
    return names.split(',').flatMap((who) => grantsOf(who.trim(), list));
  });
}

/** A target and a tag also apply to the commands that follow them. */
function grantsOf(who: string, list: string): SudoGrant[] {
  const grants: SudoGrant[] = [];
  let [target, isPasswordless] = ['root', false];
  for (const item of list.match(ITEM) ?? []) {
    const [, targets, tags = '', written = ''] = COMMAND.exec(item) ?? [];
    // Options, digests and further host lists are not parsed.
    if (/^\w+\s*=|(?<!\\):/.test(written)) break;
    target =
      targets
        ?.replace(/[,:].*/, '')
        .trim()
        .replace(/^ALL$/, 'root') ?? target;
    if (tags.includes('PASSWD')) isPasswordless = tags.includes('NOPASSWD');
    grants.push({ who, target, isPasswordless, command: written.trim().replace(/\s+/g, ' ') });
  }
  return grants.filter((grant) => /^[a-z_][\w.-]*$/.test(grant.target));
}
