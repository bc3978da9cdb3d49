import { isIP } from 'node:net';
import {
  COMPLIANT,
  deferredFinding,
  type Finding,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import { readLinked } from '../files/read-linked';
import { canonicalAddress } from './formats/ip-address';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';
import { linesOf } from './text-finding';

const NSSWITCH = '/etc/nsswitch.conf';
const LOOKUP_SECONDS = 4;
const TIMED_OUT = 124;
/** systemd-resolved reads /etc/hosts at most this often. */
const REREAD_SECONDS = 2;

/** Prints "=" and the answers for each name. ahostsv4 finds nothing on a host without IPv4. */
const LOOKUP = `sources=$1 database=$2; shift 2
export RES_OPTIONS='timeout:1 attempts:1'
for name; do
  echo =
  getent -s "$sources" "$database" -- "$name" ||
    { [ "$database" != hosts ] && getent -s "$sources" hosts -- "$name"; } || [ $? -le 2 ] || exit
done`;

export interface HostsEntry {
  readonly address: string;
  readonly names: readonly string[];
}

/** Whether the system resolver returns an entry that /etc/hosts has. */
export async function lookupFinding(entry: HostsEntry, machine: MachineView): Promise<Finding> {
  const sources = decidingSources((await readLinked(NSSWITCH, machine.files)).text);
  if (sources === 'files') return COMPLIANT;
  const finding = await lookUp(entry, sources, machine);
  if (finding.differences.length === 0 || !/\bresolve\b/.test(sources)) return finding;
  await machine.ask(['sleep', String(REREAD_SECONDS)]);
  return lookUp(entry, sources, machine);
}

/** Omits the sources after the hosts file, so a lookup sends no request that the host would not. */
function decidingSources(nsswitch: string): string {
  const lines = [...nsswitch.matchAll(/^[ \t]*hosts[ \t]*:([^#\n]*)/gm)];
  const sources = lines.at(-1)?.[1]?.trim() || 'files';
  const continues = /\bfiles\s*\[[^\]]*(?<!!)success\s*=\s*continue/i.test(sources);
  return continues ? sources : sources.replace(/(?<=\bfiles)\b.*/, '');
}

async function lookUp(
  { address, names }: HostsEntry,
  sources: string,
  { ask }: MachineView,
): Promise<Finding> {
  const database = isIP(address) === 4 ? 'ahostsv4' : 'hosts';
  const script = ['sh', '-c', LOOKUP, 'sh', `hosts:${sources}`, database, ...names];
  const exit = await ask(['timeout', String(LOOKUP_SECONDS), ...script]);
  if (exit.is === 'failed' || exit.code !== 0) {
    const isSlow = exit.is === 'ended' && exit.code === TIMED_OUT;
    const reason = isSlow ? `no answer within ${LOOKUP_SECONDS} s` : failureOf(exit);
    return unverifiedFinding(`the address of ${names[0]}`, reason);
  }
  const answers = exit.stdout.split('=\n').slice(1);
  const differences = names.flatMap((name, at) => {
    const addresses = linesOf(answers[at] ?? '')
      .map((line) => line.split(/\s/, 1)[0] ?? '')
      .filter((each) => isIP(each) === isIP(address));
    const found = [...new Set(addresses.map(canonicalAddress))].join(', ') || 'none';
    return found === address ? [] : [{ what: `address of ${name}`, expected: address, found }];
  });
  return deferredFinding(
    differences,
    `another source answers instead of /etc/hosts; list files first in the hosts line of ${NSSWITCH}`,
  );
}
