import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { HOUR_MS } from '@/common/base/duration';
import { JOURNAL, unfinishedPackages } from '../debian/unfinished-packages';
import { installedPackages, packageDatabase, RPM_DATABASES } from '../package-database';
import { isPackageManagerRunning } from '../package-manager-lock';
import { perHost } from '../per-host';

type ManagerState = { name: string; busy: boolean; problem: string };

/** Sources: the status file and journal of dpkg, the package list of rpm, and `/proc/locks`. */
export default defineCollector({
  name: 'package_state',
  summary: 'Package installations that failed or were interrupted.',
  intervalMs: 30_000,
  timeoutMs: 25_000,
  shape: {
    managers: fact<ManagerState[]>(
      'The package manager: name, busy while it is installing, and problem, which is empty if there is none.',
    ),
  },
  async collect({ host, signal }) {
    const file = packageDatabase(host) ?? '';
    const isDpkg = file === STATUS_FILE;
    if (!isDpkg && !RPM_DATABASES.includes(file))
      return notEligible('no dpkg or rpm database found');
    const name = isDpkg ? 'dpkg' : 'rpm';
    const last = history(host);
    const mark = [file, `${file}-wal`, JOURNAL].map((path) => host.modifiedMs(path)).join();
    const isChanged = mark !== last.mark;
    if (isChanged) Object.assign(last, { mark, changedMs: host.nowMs() });
    const isRunning = (isChanged || !last.isClean) && isPackageManagerRunning(host);
    last.isClean = false;
    if (isRunning && host.nowMs() - last.changedMs < STUCK_MS)
      return { kind: 'data', data: { managers: [{ name, busy: true, problem: '' }] } };
    const found = isDpkg ? await unfinishedPackages(host) : await unfinishedRpm(host, file, signal);
    last.isClean = found === '';
    const problem = isRunning && found !== '' ? stuckText(name) : found;
    return { kind: 'data', data: { managers: [{ name, busy: false, problem }] } };
  },
});

/** An installation without progress for this long hangs, or waits at a forgotten prompt. */
const STUCK_MS = HOUR_MS;
/** Several versions of these are installed on purpose. */
const MULTIVERSION = /^(?:kernel|kmod-|kpatch-|akmod-)|-km(?:p|od)\b/;

const history = perHost(() => ({ mark: '', changedMs: 0, isClean: false }));

function stuckText(name: string): string {
  return `a ${name} installation has made no progress for an hour; it may be waiting for input`;
}

/** rpm installs every new version before it erases the old ones, so an interruption leaves both. */
async function unfinishedRpm(host: Host, file: string, signal: AbortSignal): Promise<string> {
  if (host.list('/var/lib/yum').some((name) => /^transaction-all.*(?<!disabled)$/.test(name)))
    return 'a yum transaction is unfinished; run yum-complete-transaction';
  const names = (await installedPackages(host, file, signal)).map((line) => line.split(' ')[0]);
  const doubled = names.filter(
    (name = '', at) => name === names[at - 1] && !MULTIVERSION.test(name),
  );
  if (doubled.length === 0) return '';
  const others = doubled.length > 1 ? ` and ${doubled.length - 1} more` : '';
  return `an rpm transaction left two versions of ${doubled[0]}${others}; run dnf remove --duplicates`;
}
