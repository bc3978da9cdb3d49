import { z } from 'zod';
import { COMPLIANT, defineRuleType, type Finding, joinFindings } from '../define-rule-type';
import type { FileReader } from '../files/file-reader';
import { linePattern } from '../line-pattern';
import { oneLine } from '../parameter-forms';
import { readSshdSettings } from '../sshd-settings';
import { joinLines, linesOf, textFinding } from '../text-finding';

const MAIN = '/etc/ssh/sshd_config';
/** Read before the rest of the main file, where that begins with its directory. */
const FIRST = '/etc/ssh/sshd_config.d/00-opsbro.conf';

type Settings = Readonly<Record<string, string>>;

const keyword = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9]{1,63}$/, 'expected a keyword of sshd_config(5)');

export const sshd = defineRuleType({
  name: 'sshd',
  summary:
    'The SSH server has these settings; sshd has to approve before they count, and a reload among post_commands makes it read them.',
  parameters: z.strictObject({
    settings: z
      .record(keyword, z.union([oneLine, z.number().transform(String)]))
      .default({})
      .describe('As sshd_config(5) has them: {PermitRootLogin: "no", MaxAuthTries: 4}.'),
    refused: z
      .record(keyword, z.string().min(1).max(256))
      .default({})
      .describe(
        'Values that no file it reads may give them, as regular expressions (RE2): {PermitRootLogin: "^yes$"}.',
      ),
  }),
  async inspect({ settings, refused }, machine) {
    const ofRefused = await refusedFinding(refused, machine.files);
    if (Object.keys(settings).length === 0) return ofRefused;
    const main = (await machine.files.text(MAIN)) ?? '';
    const file = includesFirst(main) ? FIRST : MAIN;
    const check = ['sshd', '-t', '-f', '{file}'];
    const permissions = file === FIRST ? { permissions: 0o600 } : {};
    const outranked = await outrankedIn(file, settings, machine.files);
    // Its own file includes nothing: there is no place before that.
    const moved = new Set(file === MAIN ? outranked.map((each) => each.keyword) : []);
    const ofSettings = await textFinding({ file, ...permissions, check }, machine, (text) =>
      withSettings(text, settings, moved),
    );
    const differences = outranked.map(({ difference }) => difference);
    return joinFindings([ofSettings, { differences, changes: [] }, ofRefused]);
  },
});

/** Settings for which another file than theirs gives all connections another value. */
async function outrankedIn(file: string, settings: Settings, files: FileReader) {
  const others = (await readSshdSettings(MAIN, files)).filter(
    ({ path, isForSome }) => path !== file && !isForSome,
  );
  return Object.entries(settings).flatMap(([name, value]) => {
    const other = others.find((each) => each.keyword === name.toLowerCase());
    if (other === undefined || other.value === value.replaceAll('"', '').trim()) return [];
    const what = `${name} in ${other.path}`;
    return [{ ...other, difference: { what, expected: value, found: 'another value' } }];
  });
}

async function refusedFinding(
  refused: Readonly<Record<string, string>>,
  files: FileReader,
): Promise<Finding> {
  const tests = Object.entries(refused).map(
    ([name, pattern]) => [name, linePattern(pattern, name, true)] as const,
  );
  if (tests.length === 0) return COMPLIANT;
  const found = await readSshdSettings(MAIN, files);
  const differences = tests.flatMap(([name, isRefused]) =>
    found
      .filter((each) => each.keyword === name.toLowerCase() && isRefused(each.value))
      .map(({ path, value }) => {
        return { what: `${name} in ${path}`, expected: 'another value', found: value };
      }),
  );
  if (differences.length === 0) return COMPLIANT;
  return { differences, changes: [], remark: 'settings would say which value it shall have' };
}

/** Of two values the first one counts: what is included before all else outranks it. */
function includesFirst(text: string): boolean {
  const first = linesOf(text).find((line) => /^\s*[^\s#]/.test(line)) ?? '';
  return /^\s*Include\s+\/etc\/ssh\/sshd_config\.d\/\*\.conf\s*$/i.test(first);
}

function keywordOf(line: string): string | undefined {
  return /^\s*([A-Za-z][A-Za-z0-9]*)/.exec(line)?.[1]?.toLowerCase();
}

/**
 * Each stands once, where it first stood, and none among what is meant for some connections alone.
 * @param moved those that come before all that is included, as new ones do
 */
function withSettings(text: string, settings: Settings, moved: ReadonlySet<string>): string {
  const lines = linesOf(text);
  const match = lines.findIndex((line) => keywordOf(line) === 'match');
  const end = match === -1 ? lines.length : match;
  const wanted = new Map(
    Object.entries(settings).map(([name, value]) => [name.toLowerCase(), `${name} ${value}`]),
  );
  const names = new Set(wanted.keys());
  const general = lines.slice(0, end).flatMap((line) => {
    const name = keywordOf(line);
    if (name === undefined || !names.has(name)) return [line];
    if (moved.has(name)) return [];
    const own = wanted.get(name);
    wanted.delete(name);
    return own === undefined ? [] : [own];
  });
  const include = general.findIndex((line) => keywordOf(line) === 'include');
  general.splice(include === -1 ? general.length : include, 0, ...wanted.values());
  const all = [...general, ...lines.slice(end)];
  const isSame = all.length === lines.length && all.every((line, at) => line === lines[at]);
  return isSame ? text : joinLines(all);
}
