import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';

const FILE = '/etc/site.conf';
const DIRECTORY = '/etc/site.d';
/** Too long for one write. */
const LINES = `${'as it was '.repeat(100)}\n`.repeat(600);
const [OLD, NEW] = [`${LINES}old\n`, `${LINES}new\n`];

/** The file already has this owner, so specifying it must not strip any attribute. */
export const EDIT = `summary: x
mode: enforce
rules:
  - file-line: {file: ${FILE}, line: new, match: ^old$, owner: "9"}
  - directory: {directory: ${DIRECTORY}}
`;

/** Node has no xattr API. Sets an ACL for user 12 and CAP_NET_RAW, in the kernel's format. */
const ADORN = `
import os, struct, sys
entries = [(1, 6, -1), (2, 4, 12), (4, 0, -1), (16, 4, -1), (32, 0, -1)]
for name, value in {
  'user.origin': b'site',
  'system.posix_acl_access': struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *e) for e in entries),
  'security.selinux': b'system_u:object_r:etc_t:s0\\0',
  'security.capability': struct.pack('<5I', 0x2000000, 1 << 13, 0, 0, 0),
}.items(): os.setxattr(sys.argv[1], name, value)
`;
const TELL = `
import os, sys
path = sys.argv[1]
stat = os.stat(path)
print(stat.st_mode, stat.st_uid, stat.st_gid, [(n, os.getxattr(path, n)) for n in sorted(os.listxattr(path))])
`;

function python(script: string, root: string): string {
  return execFileSync('python3', ['-IS', '-c', script, root + FILE], { encoding: 'utf8' });
}

/**
 * Creates the host state before the edit, synced to disk.
 * @returns the attributes of the file
 */
export function layOut(root: string): string {
  fs.rmSync(root, { recursive: true, force: true });
  for (const path of ['/etc', '/data/owner']) fs.mkdirSync(root + path, { recursive: true });
  fs.writeFileSync(`${root}/data/owner/allowlist.yaml`, 'enforce: ["*"]\nfiles: [/]\n');
  fs.writeFileSync(root + FILE, OLD);
  fs.chownSync(root + FILE, 9, 9);
  const attributes = python(ADORN + TELL, root);
  execFileSync('sync', ['--file-system', root]);
  return attributes;
}

export function isEdited(root: string): boolean {
  return fs.readFileSync(root + FILE, 'utf8') === NEW;
}

/** Violations of invariants that must always hold. */
export function faultsOf(root: string, attributes: string): string[] {
  const text = fs.readFileSync(root + FILE, 'utf8');
  return named({
    'the file is neither old nor new': text !== OLD && text !== NEW,
    'the file has other attributes': python(TELL, root) !== attributes,
    'there is no backup': text === NEW && !hasBackup(root),
  });
}

/** Leftovers that must not exist after a complete run. */
export function leftIn(root: string): string[] {
  const made = fs.statSync(root + DIRECTORY, { throwIfNoEntry: false });
  return named({
    'the file is not edited': !isEdited(root),
    'the directory lacks its rights': made === undefined || (made.mode & 0o7777) !== 0o755,
    'something is left beside the file': fs.readdirSync(`${root}/etc`).length > 2,
    'something is left in the journal': journalOf(root).some(
      (path) => !/(\.json|\/retention-time)$/.test(path),
    ),
  });
}

function journalOf(root: string): string[] {
  const folder = `${root}/data/compliance/changes`;
  return fs.existsSync(folder) ? fs.readdirSync(folder).map((name) => `${folder}/${name}`) : [];
}

function hasBackup(root: string): boolean {
  return journalOf(root)
    .filter((path) => /\.json(?:\.begun)?$/.test(path))
    .some((path) => JSON.parse(fs.readFileSync(path, 'utf8')).before.content === OLD);
}

function named(faults: Readonly<Record<string, boolean>>): string[] {
  return Object.keys(faults).filter((fault) => faults[fault]);
}
