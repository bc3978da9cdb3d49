import { DEFAULT_KEY_FILES } from '@/agent/collectors/service/authorized-key';
import {
  askSshd,
  type EffectiveSettings,
  expandKeyFiles,
  keyFilePatternsOf,
  type SshdHost,
  type SshdServer,
} from '@/agent/collectors/service/sshd-effective';
import { valuesForLogin } from '@/agent/collectors/service/sshd-match';
import { doubtfulFinding, type Finding, joinFindings } from '../../definitions/define-rule-type';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';
import { reloadFinding } from '../sshd-reload';
import { readSshdServers } from '../sshd-servers';

/** What one server applies to an account, or to all accounts. */
export interface KeyPolicy {
  /** The value outside Match blocks that depend on the connection; `undefined` if unknown. */
  setting(keyword: string): string | undefined;
  /** The members of a list there, such as AllowUsers; empty if unknown. */
  members(keyword: string): readonly string[];
  /** The account's local groups. */
  readonly groups: readonly string[];
  /** The value of AuthorizedKeysFile there. */
  readonly patterns: readonly string[];
  /** Every value that some connection can get. */
  possible(keyword: string): (readonly string[])[];
}

/** Where the host's SSH servers look for keys. */
export interface KeySources {
  readonly host: SshdHost;
  readonly main: KeyPolicy;
  readonly policies: readonly KeyPolicy[];
  /** Every value of AuthorizedKeysFile that can apply. */
  readonly patterns: readonly string[];
  /** Doubtful if an installed sshd did not answer, or may not have loaded these settings. */
  readonly answers: Finding;
  /** The files that they select, which need not exist. */
  pathsOf(account: UserAccount): Promise<string[]>;
}

/** The settings that decide whether sshd accepts a key. */
const KEY_KEYWORDS = `allowgroups allowusers authorizedkeyscommand authorizedkeysfile denygroups
  denyusers pubkeyacceptedalgorithms pubkeyauthentication requiredrsasize revokedkeys strictmodes
  trustedusercakeys`.split(/\s+/);

/**
 * Asks each server. One that cannot answer is judged by its files and arguments.
 * @param account omit it for the sources of any account
 */
export async function readKeySources(
  machine: MachineView,
  account?: UserAccount,
): Promise<KeySources> {
  const { host, main, others } = await readSshdServers(machine);
  const groups = (await machine.accounts()).groups
    .filter(
      ({ gid, members }) => account && (gid === account.gid || members.includes(account.name)),
    )
    .map(({ name }) => name);
  // The answer for an account also depends on its groups.
  const run: SshdHost['run'] = (words, options) =>
    host.run(words, {
      ...options,
      inputs: options.inputs + (words.includes('-C') ? groups.join() : ''),
    });
  const findings: Finding[] = [];
  const policyOf = async (server: SshdServer): Promise<KeyPolicy> => {
    const answer = await askSshd(server, { ...host, run }, account && { user: account.name });
    if (answer.is === 'rejected' || answer.is === 'unavailable')
      findings.push(doubtfulFinding(answer.reason));
    const effective = answer.is === 'settings' ? answer.settings : undefined;
    const keywords = [...KEY_KEYWORDS, ...(account?.uid === 0 ? ['permitrootlogin'] : [])];
    if (effective)
      findings.push(await reloadFinding({ server, effective }, keywords, machine.root));
    return keyPolicy(server, effective, account && { user: account.name, groups });
  };
  const ofMain = await policyOf(main);
  const policies = [ofMain, ...(await Promise.all(others.map(policyOf)))];
  const patterns = [
    ...new Set(
      policies.flatMap((each) => [...each.patterns, ...each.possible('authorizedkeysfile').flat()]),
    ),
  ];
  return {
    host,
    main: ofMain,
    policies,
    patterns,
    answers: joinFindings(findings),
    pathsOf: (each) => expandKeyFiles(patterns, each, host),
  };
}

function keyPolicy(
  { config: { settings } }: SshdServer,
  effective: EffectiveSettings | undefined,
  login: Parameters<typeof valuesForLogin>[1] | undefined,
): KeyPolicy {
  const possible = (keyword: string): (readonly string[])[] => {
    const lines = settings.filter((each) => each.keyword === keyword);
    const standard = keyword === 'authorizedkeysfile' && !effective ? DEFAULT_KEY_FILES : [];
    if (login !== undefined) return valuesForLogin(lines, login, standard);
    const isSet = lines.some(({ scope }) => scope !== 'conditional');
    return [...lines.map(({ values }) => values), ...(isSet ? [] : [standard])];
  };
  const written = (keyword: string): readonly string[] => possible(keyword).at(-1) ?? [];
  return {
    possible,
    members: (keyword) => effective?.get(keyword) ?? [],
    groups: login?.groups ?? [],
    patterns: effective ? keyFilePatternsOf(effective, settings) : written('authorizedkeysfile'),
    setting: (keyword) => effective?.get(keyword)?.[0] ?? (written(keyword).join(' ') || undefined),
  };
}
