import { DEFAULT_KEY_FILES } from '@/agent/collectors/service/authorized-key';
import { parseSshdLine, type SshdSetting } from '@/agent/collectors/service/sshd-config';
import {
  COMMAND_LINE,
  keyFilePatternsOf,
  type SshdAnswer,
  type SshdServer,
} from '@/agent/collectors/service/sshd-effective';
import { grouped } from '@/common/base/grouped';
import type { AccessSources } from './access-sources';
import { certain, type Finding, type Unknown, unknown } from './finding';
import type { LocalUser } from './local-users';
import { UNDERSTOOD_KEYWORDS } from './sshd-keywords';
import { accountCriteria, mayMatch } from './sshd-patterns';

/** The effective settings of one sshd for one account. */
export interface SshdSettings {
  /** Why sshd gave no answer. */
  readonly failure: Unknown | undefined;
  /** What sshd prints for a keyword, unless the connection can change it. */
  valuesOf(keyword: string): readonly string[] | Unknown;
  /** Tests a keyword's value, which is empty if this version of sshd lacks the keyword. */
  is(keyword: string, accepted: RegExp): Finding;
  /** The written values that may apply to the account. */
  writtenOf(keyword: string): readonly string[];
  /** Whether a Match block may set it. */
  isInMatch(keyword: string): boolean;
  /** Names the line that sets a keyword. */
  doubt(keyword: string, problem: string): Unknown;
  /** Every value of AuthorizedKeysFile that a connection may get. */
  readonly keyFiles: readonly string[];
}

export interface ServerSettings {
  of(user: LocalUser, answer: SshdAnswer): SshdSettings;
  /** Why the answers of this sshd may not decide who can log in. */
  readonly doubt: Unknown | undefined;
}

export function serverSettings(sources: AccessSources, server: SshdServer): ServerSettings {
  const { settings } = server.config;
  const byKeyword = grouped(
    settings.map((setting) => ({ setting, criteria: accountCriteria(setting.criteria) })),
    ({ setting }) => setting.keyword,
  );
  const places = new Map<SshdSetting, string>();
  const placeOf = (setting: SshdSetting): string => {
    const place = places.get(setting) ?? sourceOf(sources, setting);
    places.set(setting, place);
    return place;
  };

  function of(user: LocalUser, answer: SshdAnswer): SshdSettings {
    const linesOf = (keyword: string) =>
      (byKeyword.get(keyword) ?? []).filter(({ criteria }) => mayMatch(criteria, user));
    const valuesOf = (keyword: string): readonly string[] | Unknown => {
      if (answer.is !== 'settings') return { cause: answer.reason };
      const open = linesOf(keyword).find(({ criteria }) => criteria.needsConnection);
      if (open === undefined) return answer.settings.get(keyword) ?? [];
      return unknown(placeOf(open.setting), 'this setting depends on the connection');
    };
    const writtenOf = (keyword: string) =>
      linesOf(keyword).flatMap(({ setting }) => setting.values);
    const isSettled = answer.is === 'settings' && !('cause' in valuesOf('authorizedkeysfile'));
    return {
      failure: answer.is === 'settings' ? undefined : { cause: answer.reason },
      valuesOf,
      writtenOf,
      isInMatch: (keyword) => linesOf(keyword).some(({ setting }) => setting.scope !== 'global'),
      is(keyword, accepted) {
        const values = valuesOf(keyword);
        return 'cause' in values ? values : certain(accepted.test(values.join(' ')));
      },
      doubt(keyword, problem) {
        const lines = linesOf(keyword).map(({ setting }) => setting);
        const line = lines.find(({ scope }) => scope !== 'global') ?? lines[0];
        return unknown(line ? placeOf(line) : server.configPath, problem);
      },
      keyFiles: isSettled
        ? keyFilePatternsOf(answer.settings, settings)
        : [...writtenOf('authorizedkeysfile'), ...DEFAULT_KEY_FILES],
    };
  }

  const other = settings.find(({ keyword }) => !UNDERSTOOD_KEYWORDS.has(keyword));
  const doubt = other && unknown(placeOf(other), `${other.name} is not evaluated`);
  return { of, doubt: doubt ?? loadDoubt(sources, server) };
}

/** `sshd -T` reads the current files, while a listener keeps those that it loaded. */
function loadDoubt(
  { host }: AccessSources,
  { pid, config, configPath }: SshdServer,
): Unknown | undefined {
  if (!config.isComplete) return unknown(configPath, 'too many included files');
  const loadedMs = host.modifiedMs('/run/sshd.pid');
  if (loadedMs === undefined || host.tryText('/run/sshd.pid')?.trim() !== pid) return undefined;
  // Deleting a drop-in changes only its directory.
  const paths = [configPath, ...config.settings.map(({ path }) => path), `${configPath}.d`];
  const changed = paths.find((path) => {
    const modifiedMs = path === COMMAND_LINE ? 0 : (host.modifiedMs(path) ?? 0);
    return modifiedMs > loadedMs && modifiedMs <= host.wallMs();
  });
  return changed === undefined
    ? undefined
    : unknown(changed, 'changed after sshd loaded it; reload sshd');
}

function sourceOf({ files }: AccessSources, { path, name, values, scope }: SshdSetting): string {
  if (path === COMMAND_LINE) return 'sshd -o';
  const numbers = files
    .text(path)
    .split('\n')
    .flatMap((text, at) => {
      const line = parseSshdLine(text);
      return line?.name === name && line.values.join() === values.join() ? at + 1 : [];
    });
  return [path, ...(scope === 'global' ? numbers.slice(0, 1) : numbers.slice(-1))].join(':');
}
