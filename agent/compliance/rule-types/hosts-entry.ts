import { isIP } from 'node:net';
import { z } from 'zod';
import { pathClaims, pathObject } from '../definitions/claims';
import { defineRuleType, joinFindings } from '../definitions/define-rule-type';
import { column, path, present } from '../definitions/parameter-schemas';
import { unreadableFinding } from '../inspection/effective-access';
import { canonicalAddress } from '../inspection/formats/ip-address';
import { type HostsEntry, lookupFinding } from '../inspection/host-lookup';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';

const FILE = '/etc/hosts';

export const hostsEntry = defineRuleType({
  name: 'hosts-entry',
  summary: 'Manages a hosts file entry.',
  proof:
    'The file maps each name to this address and to no other of its family, or not to this address with present: false. For an entry in /etc/hosts, every user can read the file, and either nsswitch.conf lists files first or getent returns the address. Caches, and programs with their own resolver, may answer differently.',
  parameters: z.strictObject({
    address: z.union([z.ipv4(), z.ipv6()]).describe('IPv4 or IPv6 address.'),
    names: z.array(column).min(1).max(64).describe('Host names, canonical name first.'),
    file: path.default(FILE).describe('Hosts file path.'),
    present,
  }),
  manages: ({ address, names, file, present }) =>
    pathClaims(file, {
      content: (text) => withEntry(text, { address: canonicalAddress(address), names }, present),
    }),
  async inspect({ address, names, file, present }, machine) {
    const entry = { address: canonicalAddress(address), names };
    const finding = await textFinding({ file }, machine, (text) => withEntry(text, entry, present));
    // A name that was removed from the file may have the same address in DNS.
    if (finding.differences.length > 0 || !present || pathObject(file) !== FILE) return finding;
    return joinFindings([
      await unreadableFinding(FILE, machine),
      await lookupFinding(entry, machine),
    ]);
  },
});

/** Names are case-insensitive and may be spread over several lines. IPv4 and IPv6 are independent. */
function withEntry(text: string, { address, names }: HostsEntry, present: boolean): string {
  const lines = linesOf(text);
  const managed = names.map((name) => name.toLowerCase());
  const mapped = lines
    .map(entryOf)
    .flatMap((entry) => (entry?.address === address ? entry.names : []))
    .map((name) => name.toLowerCase());
  const isComplete = present && managed.every((name) => mapped.includes(name));
  const losesNames = (other: string) =>
    other === address ? !isComplete : present && isIP(other) === isIP(address);
  const edited = lines.flatMap((line) => {
    const entry = entryOf(line);
    if (entry === undefined || !losesNames(entry.address)) return [line];
    const rest = entry.names.filter((name) => !managed.includes(name.toLowerCase()));
    if (rest.length === entry.names.length) return [line];
    return rest.length === 0
      ? []
      : [[entry.address, ...rest, ...(/#.*/.exec(line) ?? [])].join(' ')];
  });
  if (present && !isComplete) edited.push(`${address} ${names.join(' ')}`);
  return joinLines(edited) === joinLines(lines) ? text : joinLines(edited);
}

function entryOf(line: string): HostsEntry | undefined {
  const [address = '', ...names] = (line.split('#', 1)[0] ?? '').trim().split(/\s+/);
  return isIP(address) === 0 ? undefined : { address: canonicalAddress(address), names };
}
