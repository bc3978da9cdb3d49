import { z } from 'zod';
import type { Difference } from '@/common/compliance/compliance';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  deferredFinding,
  defineRuleType,
  type Finding,
  manualFinding,
} from '../definitions/define-rule-type';
import { column, present } from '../definitions/parameter-schemas';
import type { FileReader } from '../files/file-reader';
import { readLinked } from '../files/read-linked';
import {
  canonicalClients,
  type ExportClient,
  isClientGroup,
  parseExports,
} from '../inspection/formats/exports';
import { canonicalPath, unescapeOctal } from '../inspection/formats/fstab';
import type { MachineView } from '../inspection/machine-view';
import { joinLines, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';

const FILE = '/etc/exports';
const ACCESS_OPTIONS = ['rw', 'no_root_squash', 'all_squash', 'insecure', 'async'];
const COMMAND_MS = 30_000;

export const nfsExport = defineRuleType({
  name: 'nfs-export',
  summary: 'Manages an NFS export.',
  proof:
    'The export files and the active table of exportfs have the same clients and access options as the rule and, unless present is false, the NFS server of the kernel is running. This does not prove that clients can reach or mount the export.',
  parameters: z
    .strictObject({
      directory: column.regex(/^\//, 'expected an absolute path').describe('Exported directory.'),
      clients: z
        .array(column)
        .max(64)
        .default([])
        .describe('Allowed clients in exports(5) format, such as 10.0.0.0/8(rw,root_squash).'),
      present,
    })
    .refine(({ clients, present }) => !present || clients.length > 0, {
      error: 'expected clients',
    }),
  manages: ({ directory, clients, present }) =>
    valueClaims(`export ${canonicalPath(unescapeOctal(directory))}`, {
      clients: present
        ? canonicalClients(
            parseExports(`/ ${clients.join(' ')}\n`).flatMap((entry) => entry.clients),
          )
        : 'none',
    }),
  async inspect({ directory: path, clients, present }, machine) {
    const directory = canonicalPath(unescapeOctal(path));
    const own = present ? [`${path} ${clients.join(' ')}`] : [];
    const configured = await configFinding(directory, own, machine);
    if (configured.remark !== undefined) return configured;
    // The server uses this table, which only exportfs updates.
    const active = clientsIn((await machine.files.text('/var/lib/nfs/etab')) ?? '', directory);
    const live = liveDifferences(directory, clientsIn(joinLines(own), directory), active);
    if (live.length === 0 && configured.changes.length === 0)
      return present ? serverFinding(machine.files) : configured;
    const words = ['exportfs', '-r', '-a'];
    const change: Change = {
      is: 'command',
      object: 'NFS exports',
      words,
      timeoutMs: COMMAND_MS,
      isFollowUp: true,
    };
    return {
      differences: [...live, ...configured.differences],
      changes: [...configured.changes, change],
    };
  },
});

/** exportfs fills its table even while the kernel's server has no threads. */
async function serverFinding(files: FileReader): Promise<Finding> {
  // The first file needs root, and the nfsd file system to be mounted.
  const threads =
    (await files.text('/proc/fs/nfsd/threads').catch(() => undefined)) ??
    /^th (\d+)/m.exec((await files.text('/proc/1/net/rpc/nfsd')) ?? '')?.[1];
  if (Number(threads) > 0) return COMPLIANT;
  return deferredFinding(
    [{ what: 'NFS server', expected: 'running', found: 'stopped' }],
    'start it, or add "service: {service: nfs-server, running: true, enabled: true}"',
  );
}

function clientsIn(text: string, directory: string): ExportClient[] {
  return parseExports(text).flatMap((entry) =>
    entry.directory === directory ? entry.clients : [],
  );
}

async function configFinding(
  directory: string,
  own: readonly string[],
  machine: MachineView,
): Promise<Finding> {
  const { files } = machine;
  const names = (await files.names(`${FILE}.d`)).filter((name) => /^[^.].*\.exports$/.test(name));
  const paths = [FILE, ...names.sort().map((name) => `${FILE}.d/${name}`)];
  const configs = await Promise.all(paths.map((path) => readLinked(path, files)));
  const expected = canonicalClients(clientsIn(joinLines(own), directory));
  if (canonicalClients(configs.flatMap(({ text }) => clientsIn(text, directory))) === expected)
    return COMPLIANT;
  const dropIn = configs.slice(1).find(({ text }) => clientsIn(text, directory).length > 0);
  if (dropIn !== undefined) {
    const what = `${directory} in ${dropIn.path}`;
    return manualFinding([
      { what, expected: expected || 'not exported', found: 'other clients or options' },
    ]);
  }
  return textFinding({ file: FILE }, machine, (text) => {
    const others = parseExports(text).filter((entry) => entry.directory !== directory);
    return joinLines([...others.map(({ source }) => source), ...own]);
  });
}

function liveDifferences(
  what: string,
  wanted: readonly ExportClient[],
  active: readonly ExportClient[],
): Difference[] {
  const stateOf = ({ length }: readonly ExportClient[]) =>
    length > 0 ? 'exported' : 'not exported';
  if (stateOf(wanted) !== stateOf(active))
    return [{ what, expected: stateOf(wanted), found: stateOf(active) }];
  // exportfs may resolve a single host to another name, so such hosts are compared by their
  // number and options.
  const isComparable = (client: ExportClient) =>
    isClientGroup(client) ||
    [wanted, active].every((list) => list.some(({ name }) => name === client.name));
  const accessOf = (clients: readonly ExportClient[]) =>
    clients
      .map((client) => {
        const access = client.options.filter((each) => ACCESS_OPTIONS.includes(each)).join();
        return `${isComparable(client) ? client.name : 'a host'}(${access || 'ro'})`;
      })
      .sort()
      .join(' ');
  const [expected, found] = [accessOf(wanted), accessOf(active)];
  return expected === found ? [] : [{ what: `active export of ${what}`, expected, found }];
}
