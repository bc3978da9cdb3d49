import { isIP } from 'node:net';
import { z } from 'zod';
import { defineRuleType } from '../define-rule-type';
import { column, path, present } from '../parameter-forms';
import { joinLines, linesOf, textFinding } from '../text-finding';

export const hostsEntry = defineRuleType({
  name: 'hosts-entry',
  summary: 'Names lead to this address, and to no other of its kind.',
  parameters: z.strictObject({
    address: z.union([z.ipv4(), z.ipv6()]).describe('The address, v4 or v6.'),
    names: z.array(column).min(1).max(64).describe('The names, the main one first.'),
    file: path.default('/etc/hosts').describe('Where they are written.'),
    present,
  }),
  inspect: ({ address, names, file, present }, machine) =>
    textFinding({ file }, machine, (text) =>
      withEntry(text, { address, names: present ? names : [] }, new Set(names)),
    ),
});

interface Entry {
  readonly address: string;
  readonly names: readonly string[];
}

/** @param moved names that no other address of this kind keeps; with no names wanted, that this one loses */
function withEntry(text: string, wanted: Entry, moved: ReadonlySet<string>): string {
  const { address, names } = wanted;
  const lines = linesOf(text);
  const isDone = (line: string) => {
    const entry = entryOf(line);
    return entry?.address === address && names.every((name) => entry.names.includes(name));
  };
  const done = names.length === 0 ? -1 : lines.findIndex(isDone);
  const losesNames = (other: string) =>
    names.length === 0 ? other === address : isIP(other) === isIP(address);
  const kept = lines.flatMap((line, at) => {
    const entry = entryOf(line);
    if (at === done || entry === undefined || !losesNames(entry.address)) return [line];
    const rest = entry.names.filter((name) => !moved.has(name));
    if (rest.length === entry.names.length) return [line];
    return rest.length === 0 ? [] : [`${entry.address} ${rest.join(' ')}`];
  });
  const all = done === -1 && names.length > 0 ? [...kept, `${address} ${names.join(' ')}`] : kept;
  const isSame = all.length === lines.length && all.every((line, at) => line === lines[at]);
  return isSame ? text : joinLines(all);
}

function entryOf(line: string): Entry | undefined {
  const [address = '', ...names] = (line.split('#', 1)[0] ?? '').trim().split(/\s+/);
  return isIP(address) === 0 ? undefined : { address, names };
}
