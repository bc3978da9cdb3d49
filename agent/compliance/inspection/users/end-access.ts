import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import type { UserAccount } from '../accounts';
import { columnsOf } from '../formats/fstab';
import type { MachineView } from '../machine-view';
import { remainingRightsFinding } from '../sudo-grants';
import { absentPathFinding, linesOf } from '../text-finding';
import { lockFinding } from './account-lock';
import { directoryFinding, directoryUser } from './directory-accounts';
import { userCommand } from './user-command';
import {
  atJobsFinding,
  crontabFinding,
  keysFinding,
  sudoFinding,
  systemJobsFinding,
} from './user-files';
import { otherUidFinding, sessionsFinding, type UserProcess, userProcesses } from './user-sessions';

/** Keys, sudo entries and jobs stay for a later unlock: PAM denies them to an expired account. */
export async function lockedUserFinding(
  account: UserAccount,
  machine: MachineView,
): Promise<Finding> {
  const { files } = machine;
  const { name, uid } = account;
  const pam = [...(await files.names('/etc/pam.d')), ...(await files.names('/usr/lib/pam.d'))];
  return joinFindings([
    await logoutFinding(account, await userProcesses(uid, files), machine),
    pam.includes('cron') || pam.includes('crond') ? COMPLIANT : await crontabFinding(name, files),
    pam.includes('atd') ? COMPLIANT : await atJobsFinding(uid, files),
  ]);
}

/** The account is locked first and deleted last, so that an interrupted removal can continue. */
export async function absentUserFinding(
  name: string,
  removesHome: boolean,
  machine: MachineView,
): Promise<Finding> {
  const { files } = machine;
  const account = (await machine.accounts()).users.find((each) => each.name === name);
  const entries = async (...aliases: string[]): Promise<Finding[]> => [
    await sudoFinding([name, ...aliases], machine),
    await crontabFinding(name, files),
    await systemJobsFinding(name, files),
  ];
  const differences = [{ what: `user ${name}`, expected: 'nothing', found: 'a user' }];
  if (account === undefined) {
    const found = await directoryUser(name, machine);
    return joinFindings([
      ...('uid' in found
        ? [directoryFinding(differences), await remainingRightsFinding(name, machine)]
        : [found]),
      await lingerFinding(name, files),
      ...(await entries()),
    ]);
  }
  const processes = await userProcesses(account.uid, files);
  const logout = await logoutFinding(account, processes, machine);
  try {
    requireNoService(processes);
    const deletion = await deletionFinding(account, removesHome, machine);
    return joinFindings([
      { differences, changes: [] },
      logout,
      ...(await entries(`#${account.uid}`)),
      await atJobsFinding(account.uid, files),
      await keysFinding(account, machine),
      deletion,
    ]);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    const remark = `user ${name} can be locked but not removed: ${error.message}`;
    return joinFindings([
      manualFinding(differences, remark),
      logout,
      await remainingRightsFinding(name, machine),
    ]);
  }
}

/** @throws {AppError} CONFLICT if the UID is root's or another account's too */
async function logoutFinding(
  account: UserAccount,
  processes: readonly UserProcess[],
  machine: MachineView,
): Promise<Finding> {
  const { name, uid } = account;
  const other = (await machine.accounts()).users.find(
    (each) => each.uid === uid && each.name !== name,
  );
  if (uid === 0 || other !== undefined) {
    const message = `user ${name} cannot be locked or removed: it shares UID ${uid} with ${other?.name ?? 'root'}`;
    throw new AppError('CONFLICT', message);
  }
  return joinFindings([
    await lockFinding(name, true, machine.files),
    await sessionsFinding(account, processes, machine.files),
    otherUidFinding(name, processes),
    await lingerFinding(name, machine.files),
  ]);
}

/** With this file, systemd starts the user's services and timers at boot. */
function lingerFinding(name: string, files: FileReader): Promise<Finding> {
  return absentPathFinding(`/var/lib/systemd/linger/${name}`, files);
}

function requireNoService(processes: readonly UserProcess[]): void {
  const services = [...new Set(processes.flatMap(({ service }) => service ?? []))];
  if (services.length > 0) throw new AppError('CONFLICT', `it runs ${services.join(', ')}`);
  // Without the account, its UID could no longer identify them.
  if (processes.some(({ hasOtherUid }) => hasOtherUid))
    throw new AppError('CONFLICT', 'processes that it started as another user are still running');
}

/** @throws {AppError} CONFLICT if the home directory may hold data that is not the user's */
async function deletionFinding(
  { name, uid, home: written }: UserAccount,
  removesHome: boolean,
  machine: MachineView,
): Promise<Finding> {
  const home = posix.resolve('/', written);
  const facts = removesHome ? await machine.files.facts(home) : undefined;
  if (facts === undefined)
    return { differences: [], changes: [userCommand(name, ['userdel', '--', name])] };
  const isInside = (path = ''): boolean => `${posix.resolve('/', path)}/`.startsWith(`${home}/`);
  const other = (await machine.accounts()).users.find(
    (each) => each.name !== name && isInside(each.home),
  );
  const mounts = linesOf((await machine.files.text('/proc/1/mounts')) ?? '');
  const mount = mounts.map((line) => columnsOf(line)[1]).find(isInside);
  const refusal = [
    other && `contains the home of ${other.name}`,
    mount && `contains the mount point ${mount}`,
    (facts.kind !== 'directory' || facts.uid !== uid) && `is not a directory that ${name} owns`,
  ].find(Boolean);
  if (refusal) throw new AppError('CONFLICT', `${home} ${refusal}; omit remove_home`);
  const effect = `deletes ${home} and the mailbox without a backup`;
  return {
    differences: [{ what: home, expected: 'nothing', found: 'a directory' }],
    changes: [{ ...userCommand(name, ['userdel', '--remove', '--', name], effect), target: home }],
  };
}
