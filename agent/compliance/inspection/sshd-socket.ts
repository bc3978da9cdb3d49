import { endianness } from 'node:os';
import { askSshd } from '@/agent/collectors/service/sshd-effective';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  doubtfulFinding,
  type Finding,
  manualFinding,
} from '../definitions/define-rule-type';
import type { Change } from '../planning/change';
import type { SshdState } from './formats/sshd-settings';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';

/** Ubuntu derives the socket's addresses from sshd_config with this program. */
const GENERATOR = '/usr/lib/systemd/system-generators/sshd-socket-generator';
const COMMAND_MS = 60_000;
const LISTENING = /^ *\d+: (\w+):(\w+) \S+ 0A(?: +\S+){5} +(\d+)/gm;

/**
 * With socket activation, systemd opens the addresses and sshd ignores Port and ListenAddress.
 * @param keywords the rule's settings, in lower case
 * @param written the lines that the rule is about to write
 */
export async function socketFinding(
  {
    keywords,
    written,
  }: { readonly keywords: readonly string[]; readonly written: readonly string[] },
  state: SshdState,
  machine: MachineView,
): Promise<Finding> {
  const hasAddress = keywords.includes('listenaddress');
  const configured = state.effective.get('listenaddress');
  if (configured === undefined || !(hasAddress || keywords.includes('port'))) return COMPLIANT;
  const socket = await activeSocket(machine);
  if (!('unit' in socket)) return socket;
  const { all, ofListener } = await openAddresses(state, machine);
  const textOf = (addresses: readonly string[]): string => comparable(addresses, hasAddress);
  const expected = textOf(configured);
  // After daemon-reload, the unit lists addresses that it has not opened yet.
  const found = textOf([...socket.addresses.filter((each) => all.includes(each)), ...ofListener]);
  const isSame = found === expected && textOf(socket.addresses) === expected;
  const isEdited = written.some((line) => /^(?:port|listenaddress) /i.test(line));
  const what = `${hasAddress ? 'addresses' : 'ports'} of ${socket.unit}`;
  const differences = isSame || isEdited ? [] : [{ what, expected, found: found || 'none' }];
  if (!(await state.host.exists(GENERATOR)))
    return manualFinding(
      differences,
      `set ListenStream with "systemctl edit ${socket.unit}", then restart it`,
    );
  await requireAccepted(written, state);
  return isSame && !isEdited ? COMPLIANT : { differences, changes: restartOf(socket.unit) };
}

function restartOf(unit: string): Change[] {
  const command = { is: 'command', object: `service ${unit}`, timeoutMs: COMMAND_MS } as const;
  return [
    { ...command, words: ['systemctl', 'daemon-reload'] },
    { ...command, words: ['systemctl', 'restart', unit], interrupts: true },
  ];
}

/** One IPv6 wildcard socket may also serve IPv4. */
function comparable(addresses: readonly string[], hasAddress: boolean): string {
  const isCovered = (each: string): boolean =>
    each.startsWith('0.0.0.0:') && addresses.includes(each.replace('0.0.0.0', '[::]'));
  const texts = addresses
    .filter((each) => !isCovered(each))
    .map((each) => (hasAddress ? each : each.replace(/.*:/, '')));
  return [...new Set(texts)].sort().join(', ');
}

/** A restart cannot be undone by restoring files, so sshd must accept the lines beforehand. */
async function requireAccepted(
  lines: readonly string[],
  { server, host }: SshdState,
): Promise<void> {
  const options = [...server.options, ...lines.map((line) => ['-o', line] as const)];
  const answer = await askSshd({ ...server, options }, host);
  if (answer.is !== 'settings')
    throw new AppError('INVALID', `sshd does not accept the new settings: ${answer.reason}`);
}

/** @returns the rule's finding if there is no socket to compare */
async function activeSocket({
  files,
  ask,
}: MachineView): Promise<{ readonly unit: string; readonly addresses: string[] } | Finding> {
  if ((await files.facts('/run/systemd/system')) === undefined) return COMPLIANT;
  const exit = await ask([
    'systemctl',
    'show',
    '--property=Id,ActiveState,Listen',
    'ssh.socket',
    'sshd.socket',
  ]);
  if (exit.is === 'failed' || exit.code !== 0)
    return doubtfulFinding(`cannot read the status of ssh.socket: ${failureOf(exit)}`);
  const active = exit.stdout.split('\n\n').find((unit) => /^ActiveState=active$/m.test(unit));
  if (active === undefined) return COMPLIANT;
  const addresses = [...active.matchAll(/^Listen=([[\d]\S*) \(Stream\)/gm)].map(
    ([, each = '']) => each,
  );
  return { unit: /^Id=(.*)/m.exec(active)?.[1] ?? 'ssh.socket', addresses };
}

/** The host's listening TCP addresses, and those that sshd holds. */
async function openAddresses(
  { server: { pid }, host }: SshdState,
  { files }: MachineView,
): Promise<{ readonly all: string[]; readonly ofListener: string[] }> {
  const descriptors = pid === undefined ? [] : await host.names(`/proc/${pid}/fd`);
  const held = await Promise.all(descriptors.map((fd) => host.link(`/proc/${pid}/fd/${fd}`)));
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => files.text(`/proc/1/net/${name}`)),
  );
  const sockets = [...tables.join('\n').matchAll(LISTENING)].map(
    ([, hex = '', port = '', inode]) => ({
      address: `${addressOf(hex)}:${Number.parseInt(port, 16)}`,
      isHeld: held.includes(`socket:[${inode}]`),
    }),
  );
  return {
    all: sockets.map(({ address }) => address),
    ofListener: sockets.filter(({ isHeld }) => isHeld).map(({ address }) => address),
  };
}

function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  if (bytes.length === 4) return bytes.join('.');
  return new URL(`http://[${bytes.toString('hex').match(/.{4}/g)?.join(':')}]`).hostname;
}
