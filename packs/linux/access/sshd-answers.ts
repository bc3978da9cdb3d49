import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { processesOf } from '@/agent/collectors/service/running-programs';
import {
  askSshd,
  findSshdServers,
  type SshdAnswer,
  type SshdHost,
  type SshdServer,
} from '@/agent/collectors/service/sshd-effective';
import { grouped } from '@/common/base/grouped';
import { perHost } from '../per-host';
import type { AccessSources } from './access-sources';
import type { LocalUser } from './local-users';
import { accountCriteria, matchesPattern } from './sshd-patterns';

export interface AskedServer {
  readonly server: SshdServer;
  answerOf(user: LocalUser): SshdAnswer;
}

/** The limit of sshd processes in one scan. Later scans ask about the other accounts. */
const QUERIES_MAX = 100;
const TIMEOUT_MS = 5_000;
const NOT_ASKED: SshdAnswer = { is: 'unavailable', reason: 'sshd has not been asked yet' };

const cache = perHost(() => ({ answers: new Map<string, SshdAnswer>() }));

/** Asks `sshd -T` once for each kind of account, and again only when an input has changed. */
export async function askSshdServers(
  sources: AccessSources,
): Promise<{ readonly servers: readonly AskedServer[]; readonly isPartial: boolean }> {
  const { host, files, users } = sources;
  const sshdHost = sshdHostOf(sources);
  const state = cache(host);
  const answers = new Map<string, SshdAnswer>();
  const servers: AskedServer[] = [];
  let isPartial = false;
  // A restart or reload rewrites it.
  files.track('/run/sshd.pid');
  for (const server of await findSshdServers(sshdHost)) {
    const kindOf = kindsOf(server, host);
    const open = [...grouped(users, kindOf)].filter(([kind]) => {
      const known = state.answers.get(kind);
      if (known !== undefined) answers.set(kind, known);
      return known === undefined;
    });
    let failure: SshdAnswer | undefined;
    for (const [kind, same] of open.slice(0, QUERIES_MAX)) {
      const answer = await askSshd(server, sshdHost, same[0] && { user: same[0].name });
      if (answer.is !== 'settings') {
        failure = answer;
        break;
      }
      answers.set(kind, answer);
    }
    isPartial ||= failure === undefined && open.length > QUERIES_MAX;
    servers.push({ server, answerOf: (user) => answers.get(kindOf(user)) ?? failure ?? NOT_ASKED });
  }
  state.answers = answers;
  return { servers, isPartial };
}

/** Match blocks can distinguish two accounts only by a pattern that fits one of them. */
function kindsOf(
  { config, inputs, program = '' }: SshdServer,
  host: Host,
): (user: LocalUser) => string {
  const criteria = config.settings.flatMap((setting) => accountCriteria(setting.criteria).lists);
  const [ofUsers = [], ofGroups = []] = ['user', 'group'].map((wanted) => [
    ...new Set(
      criteria
        .flatMap(({ name, patterns }) => (name === wanted ? patterns : []))
        .map((pattern) => pattern.replace(/^!/, '')),
    ),
  ]);
  const digest = createHash('sha256')
    .update(`${host.changedMs?.(program)} ${inputs}`)
    .digest('hex');
  return ({ name, groups }) =>
    JSON.stringify([
      digest,
      ofUsers.filter((pattern) => matchesPattern(name, pattern)),
      ofGroups.filter((pattern) => groups.some((group) => matchesPattern(group, pattern))),
    ]);
}

function sshdHostOf({ host, files, signal }: AccessSources): SshdHost {
  return {
    async read(path) {
      if (path.startsWith('/proc/')) return { path, text: host.tryText(path) };
      return { path, text: files.text(path) };
    },
    names: async (directory) => files.paths(directory).map((path) => posix.basename(path)),
    async exists(path) {
      const exists = host.exists(path);
      if (exists) files.track(path);
      return exists;
    },
    link: async (path) => host.readLink(path),
    pids: async () => [
      // The list of processes can be a few seconds old.
      ...new Set([
        ...(files.text('/run/sshd.pid').match(/\d+/) ?? []),
        ...processesOf(host, ['sshd']),
      ]),
    ],
    run: (words, { isPrivileged }) =>
      host.run(words, { timeoutMs: TIMEOUT_MS, signal, isPrivileged }),
  };
}
