import { endianness } from 'node:os';
import { AppError } from '@/common/base/errors';
import { COMPLIANT, type Finding, manualFinding } from '../definitions/define-rule-type';
import type { Change } from '../planning/change';
import type { SshdState } from './formats/sshd-settings';
import type { MachineView } from './machine-view';

/** Ubuntu derives the socket's addresses from sshd_config with this program. */
const GENERATOR = '/usr/lib/systemd/system-generators/sshd-socket-generator';
const COMMAND_MS = 60_000;
const LISTENING = /^ *\d+: (\w+):(\w+) \S+ 0A(?: +\S+){5} +(\d+)/gm;

/**
 * With socket activation, systemd opens the addresses and sshd ignores Port and ListenAddress.
 * @param keywords the rule's settings, in lower case
 * @param isEdited whether the rule is about to change one of the two
 */
export async function socketFinding(
  { keywords, isEdited }: { readonly keywords: readonly string[]; readonly isEdited: boolean },
  state: SshdState,
  machine: MachineView,
): Promise<Finding> {
  const hasAddress = keywords.includes('listenaddress');
  const configured = state.effective.get('listenaddress');
  if (configured === undefined || !(hasAddress || keywords.includes('port'))) return COMPLIANT;
  const socket = await activeSocket(machine);
  if (socket === undefined) return COMPLIANT;
  const { all, ofListener } = await openAddresses(state, machine);
  const textOf = (addresses: readonly string[]): string =>
    [...new Set(addresses.map((each) => comparable(each, hasAddress)))].sort().join(', ');
  const expected = textOf(configured);
  // After daemon-reload, the unit lists addresses that it has not opened yet.
  const found = textOf([...socket.addresses.filter((each) => all.includes(each)), ...ofListener]);
  const isSame = found === expected && textOf(socket.addresses) === expected;
  const what = `${hasAddress ? 'addresses' : 'ports'} of ${socket.unit}`;
  const differences = isSame || isEdited ? [] : [{ what, expected, found: found || 'none' }];
  if (!(await state.host.exists(GENERATOR)))
    return manualFinding(
      differences,
      `set ListenStream with "systemctl edit ${socket.unit}", then restart it`,
    );
  const changes = [['daemon-reload'], ['restart', socket.unit]].map(
    (words): Change => ({
      is: 'command',
      object: `service ${socket.unit}`,
      words: ['systemctl', ...words],
      timeoutMs: COMMAND_MS,
      interrupts: words[0] === 'restart',
    }),
  );
  return isSame && !isEdited ? COMPLIANT : { differences, changes };
}

/** One IPv6 wildcard socket may also serve IPv4. */
function comparable(address: string, hasAddress: boolean): string {
  return hasAddress ? address.replace(/^(?:0\.0\.0\.0|\[::\]):/, '*:') : address.replace(/.*:/, '');
}

async function activeSocket({
  files,
  ask,
}: MachineView): Promise<{ readonly unit: string; readonly addresses: string[] } | undefined> {
  if ((await files.facts('/run/systemd/system')) === undefined) return undefined;
  const exit = await ask([
    'systemctl',
    'show',
    '--property=Id,ActiveState,Listen',
    'ssh.socket',
    'sshd.socket',
  ]);
  if (exit.is === 'failed' || exit.code !== 0) {
    const reason = exit.is === 'failed' ? exit.reason : exit.stderr.trim();
    throw new AppError('INVALID', `cannot read the status of ssh.socket: ${reason}`);
  }
  const active = exit.stdout.split('\n\n').find((unit) => /^ActiveState=active$/m.test(unit));
  if (active === undefined) return undefined;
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
