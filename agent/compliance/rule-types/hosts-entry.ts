import { isIP } from 'node:net';
import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { column, path, present } from '../definitions/parameter-schemas';
import { canonicalAddress } from '../inspection/formats/ip-address';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';

export const hostsEntry = defineRuleType({
  name: 'hosts-entry',
  summary: 'Manages a hosts file entry.',
  proof:
    'The file maps each name to this address and to no other of its family, or not to this address with present: false. Caches, and sources that precede files in nsswitch.conf, may answer differently.',
  parameters: z.strictObject({
    address: z.union([z.ipv4(), z.ipv6()]).describe('IPv4 or IPv6 address.'),
    names: z.array(column).min(1).max(64).describe('Host names, canonical name first.'),
    file: path.default('/etc/hosts').describe('Hosts file path.'),
    present,
  }),
  manages: ({ address, names, file, present }) =>
    pathClaims(file, {
      content: (text) => withEntry(text, { address: canonicalAddress(address), names }, present),
    }),
  inspect: ({ address, names, file, present }, machine) =>
    textFinding({ file }, machine, (text) =>
      withEntry(text, { address: canonicalAddress(address), names }, present),
    ),
});

interface Entry {
  readonly address: string;
  readonly names: readonly string[];
}

/** Names are case-insensitive and may be spread over several lines. IPv4 and IPv6 are independent. */
function withEntry(text: string, { address, names }: Entry, present: boolean): string {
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

function entryOf(line: string): Entry | undefined {
  const [address = '', ...names] = (line.split('#', 1)[0] ?? '').trim().split(/\s+/);
  return isIP(address) === 0 ? undefined : { address: canonicalAddress(address), names };
}
