import { COMPLIANT, type Finding, manualFinding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import type { UserAccount } from '../accounts';
import { isAlpine } from '../is-alpine';
import { userCommand } from './user-command';

export interface UserProcess {
  readonly pid: string;
  /** It is in the user's systemd slice, possibly as root through sudo. */
  readonly isInSlice: boolean;
  /** The system service that it belongs to. Services are never stopped. */
  readonly service?: string | undefined;
  /** Started from the user's login under another UID. It may be a daemon, so it is only reported. */
  readonly hasOtherUid?: boolean;
}

/** Services whose children are a user's logins and jobs. */
const LOGIN_SERVICE = /^(?:sshd?|dropbear|cron|crond|cronie|atd|(?:\w+-)?getty)[@.]/;
const FIRST_REGULAR_UID = 1_000;
const PIDS_SHOWN = 20;
const NOBODY_UID = 65_534;

export async function userProcesses(uid: number, files: FileReader): Promise<UserProcess[]> {
  const processes: UserProcess[] = [];
  // Without a cgroup namespace, a system container sees its own path in front of each unit.
  const [, top = ''] =
    /:([^:\n]*)\/init\.scope$/m.exec((await files.text('/proc/1/cgroup')) ?? '') ?? [];
  for (const pid of await files.names('/proc')) {
    const found = /^\d+$/.test(pid) && (await readProcess(pid, uid, top, files));
    if (found) processes.push(found);
  }
  return processes;
}

async function readProcess(
  pid: string,
  uid: number,
  top: string,
  files: FileReader,
): Promise<UserProcess | undefined> {
  // The process may exit at any time.
  const read = async (name: string): Promise<string> =>
    (await files.text(`/proc/${pid}/${name}`).catch(() => '')) ?? '';
  const [status, paths] = await Promise.all([read('status'), read('cgroup')]);
  const cgroup = paths.replaceAll(`:${top}/`, ':/');
  if (/^State:\tZ/m.test(status)) return undefined;
  if (cgroup.includes(`:/user.slice/user-${uid}.slice/`)) return { pid, isInSlice: true };
  // In a container, the same UID is another user.
  const isInContainer =
    /^NSpid:\t\d+\t/m.test(status) || /\/(?:docker|libpod|kubepods)\b/.test(cgroup);
  if (isInContainer) return undefined;
  const [, unit] = /:\/(?:[^/\n]+\.slice\/)+([^/\n]+\.service)/.exec(cgroup) ?? [];
  const service = LOGIN_SERVICE.test(unit ?? '') ? undefined : unit;
  if (status.includes(`\nUid:\t${uid}\t`))
    return {
      pid,
      isInSlice: false,
      service: unit === undefined ? daemonName(uid, status) : service,
    };
  const isFromLogin = service === undefined && (await read('loginuid')).trim() === String(uid);
  return isFromLogin ? { pid, isInSlice: false, hasOtherUid: true } : undefined;
}

function daemonName(uid: number, status: string): string | undefined {
  const isSystemAccount = uid < FIRST_REGULAR_UID || uid === NOBODY_UID;
  return isSystemAccount ? /^Name:\t(.*)/.exec(status)?.[1] : undefined;
}

export function otherUidFinding(name: string, processes: readonly UserProcess[]): Finding {
  const pids = processes.filter(({ hasOtherUid }) => hasOtherUid).map(({ pid }) => pid);
  if (pids.length === 0) return COMPLIANT;
  const found = `PID ${pids.slice(0, PIDS_SHOWN).join(', ')}`;
  return manualFinding(
    [{ what: `processes that ${name} started as another user`, expected: 'none', found }],
    'end these processes, or restart them if they are services',
  );
}

/** Ends a user's sessions and the processes that outlived them. */
export async function sessionsFinding(
  { name, uid }: UserAccount,
  processes: readonly UserProcess[],
  files: FileReader,
): Promise<Finding> {
  const own = processes.filter(({ service, hasOtherUid }) => service === undefined && !hasOtherUid);
  if (own.length === 0) return COMPLIANT;
  const pids = own.filter(({ isInSlice }) => !isInSlice).map(({ pid }) => pid);
  const stop = ['systemctl', 'stop', `user-${uid}.slice`];
  // Sent as the user, so that a reused PID cannot end another user's process.
  const signal = `kill -KILL ${pids.join(' ')}`;
  // The setpriv of BusyBox cannot change the user, and its su accepts an expired account.
  const kill = (await isAlpine(files))
    ? ['busybox', 'su', '-s', '/bin/sh', '-c', signal, '--', name]
    : ['setpriv', `--reuid=${uid}`, 'sh', '-c', signal];
  return {
    differences: [{ what: `sessions of user ${name}`, expected: 'none', found: 'running' }],
    changes: [
      ...(pids.length > 0
        ? [{ ...userCommand(name, kill, `ends the processes of ${name}`), okCodes: [1] }]
        : []),
      ...(pids.length < own.length
        ? [userCommand(name, stop, `ends the sessions of ${name}`)]
        : []),
    ],
  };
}
