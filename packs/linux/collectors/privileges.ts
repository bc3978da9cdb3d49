import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { steadyMs } from '@/agent/collectors/steady-time';
import { clipped } from '@/common/base/text';
import { accountInventory } from '../access/account-inventory';
import { isPackageManagerRunning } from '../package-manager-lock';
import { perHost } from '../per-host';
import { configuredGrants } from '../privileges/configured-grants';
import type { Grant } from '../privileges/grant';
import {
  byDigest,
  changesOf,
  type GrantChange,
  grantLedger,
  updatedLedger,
} from '../privileges/grant-ledger';
import { isFromPackage } from '../privileges/packaged-file';
import { setuidGrants } from '../privileges/setuid-grants';
import { TrackedFiles } from '../privileges/tracked-files';

const NAME = 'privileges';
const PARENT = 'grants';
/** A change of mode leaves no trace in a directory, so every program must be examined. */
const SETUID_INTERVAL_MS = 115_000;
/** Leaves room in a check's output for the command that accepts the change. */
const TEXT_LENGTH_MAX = 320;

/**
 * Sources: sudoers, doas.conf, the account files, polkit's rules, SSH keys and file modes. It also
 * reports the account inventory, which is not part of its data.
 */
export default defineCollector({
  name: NAME,
  summary: 'Ways to become root that were added after the first run.',
  intervalMs: 30_000,
  timeoutMs: 20_000,
  shape: {
    changes: fact<(GrantChange & { parent_item?: string })[]>(
      'The item grants, and below it each change that added grants: name, text.',
    ),
  },
  readAccounts: accountInventory,
  async collect({ host, memory, agent, signal }) {
    if (host.platform !== 'linux' || !host.exists('/etc/passwd'))
      return notEligible('/etc/passwd not found');
    if (host.user.uid !== 0) return notEligible('only root can read sudoers');
    agent.reportAccounts(await accountInventory(host, signal));
    const state = cache(host);
    if (!state.files?.isCurrent || host.nowMs() - state.readMs >= SETUID_INTERVAL_MS) {
      const files = new TrackedFiles(host);
      const setuid = setuidGrants(host);
      for (const { source } of setuid) files.track(source);
      const found = [...(await configuredGrants(files, host.hostname)), ...setuid];
      Object.assign(state, { files, readMs: host.nowMs(), changes: record(host, memory, found) });
    }
    const changes = state.changes.map(({ name, text }) => ({
      name,
      text: clipped(text.replace(/\p{Cc}/gu, ' '), TEXT_LENGTH_MAX),
      parent_item: PARENT,
    }));
    return {
      kind: 'data',
      data: { changes: [{ name: PARENT, text: '' }, ...withinBytes(changes)] },
    };
  },
});

const cache = perHost<{ files?: TrackedFiles; readMs: number; changes: readonly GrantChange[] }>(
  () => ({ readMs: 0, changes: [] }),
);

/** Updates the ledger, and returns its open changes. */
function record(host: Host, memory: CollectorMemory, found: readonly Grant[]): GrantChange[] {
  const before = memory.get(NAME, grantLedger);
  // Which package a file belongs to is known only after the installation.
  const isUndecided = ([digest, { mayBePackaged }]: [string, Grant]): boolean =>
    mayBePackaged === true && before?.[digest] === undefined && isPackageManagerRunning(host);
  const grants = new Map([...byDigest(found)].filter((each) => !(before && isUndecided(each))));
  const ledger = updatedLedger(before ?? {}, grants, {
    wallMs: steadyMs(host),
    isExpected: ({ mayBePackaged, source }) =>
      before === undefined || (mayBePackaged === true && isFromPackage(host, source)),
  });
  memory.set(NAME, ledger, { isUrgent: true });
  return changesOf(ledger, grants);
}
