import { posix } from 'node:path';
import { z } from 'zod';
import { pathClaims, pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { column, path, rightsSchema } from '../definitions/parameter-schemas';
import { hashNow } from '../files/file-reader';
import { accessFinding } from '../inspection/effective-access';
import { rightsDifferences, rightsOf } from '../inspection/rights';
import type { FileHash } from '../planning/change';

const digits = (length: number) =>
  z
    .string()
    .toLowerCase()
    .regex(new RegExp(`^[0-9a-f]{${length}}$`), `expected ${length} hexadecimal digits`)
    .optional();

export const getUrl = defineRuleType({
  name: 'get-url',
  summary: 'Downloads a file if it is missing or its hash differs.',
  proof:
    'The file has the strongest given hash and the given owner, group and mode, which no ACL entry widens. Without a hash, any content is compliant, and the URL is not requested again.',
  parameters: z
    .strictObject({
      url: column.regex(/^https?:\/\//, 'expected a URL').describe('Source URL.'),
      file: path.optional().describe('Destination file.'),
      dest_directory: path.optional().describe('Destination directory, instead of file.'),
      sha256: digits(64).describe('SHA-256. Without a hash, HTTPS is required.'),
      sha1: digits(40).describe('Legacy hash.'),
      md5: digits(32).describe('Legacy hash.'),
      ...rightsSchema,
    })
    .refine(({ file, dest_directory }) => (file === undefined) !== (dest_directory === undefined), {
      error: 'expected either file or dest_directory',
    })
    .refine((wanted) => wanted.url.startsWith('https:') || hashOf(wanted) !== undefined, {
      error: 'expected a sha256 for a download without TLS',
    }),
  manages({ url, file, dest_directory = '/', sha256, sha1, md5, ...rights }) {
    const target = file ?? posix.join(dest_directory, posix.basename(url.replace(/[?#].*/, '')));
    const hashes = {
      'SHA-256 hash': sha256?.toLowerCase(),
      'SHA-1 hash': sha1?.toLowerCase(),
      'MD5 hash': md5?.toLowerCase(),
    };
    return [
      ...pathClaims(target, { ...rights, type: 'file' }),
      ...valueClaims(pathObject(target), hashes),
    ];
  },
  async inspect({ url, file, dest_directory = '/', ...wanted }, machine) {
    const target = file ?? posix.join(dest_directory, posix.basename(new URL(url).pathname));
    const accounts = await machine.accounts();
    const rights = rightsOf(wanted, accounts);
    const hash = hashOf(wanted);
    const was = await hashNow(machine.files, target, hash?.algorithm ?? 'sha256');
    if (was === null || (hash !== undefined && was.digits !== hash.digits)) {
      const what = hash === undefined ? target : `${hash.algorithm} of ${target}`;
      const expected = hash?.digits ?? 'a file';
      return {
        differences: [{ what, expected, found: was?.digits ?? 'nothing' }],
        changes: [{ is: 'download', path: target, url, hash, was, rights }],
      };
    }
    const facts = await machine.files.facts(target);
    const differences = facts ? rightsDifferences(target, rights, facts, accounts) : [];
    if (differences.length === 0) return accessFinding(target, wanted, machine);
    return { differences, changes: [{ is: 'rights', path: target, rights }] };
  },
});

function hashOf(
  wanted: {
    readonly [Name in FileHash['algorithm']]?: string | undefined;
  },
): FileHash | undefined {
  for (const algorithm of ['sha256', 'sha1', 'md5'] as const) {
    const found = wanted[algorithm];
    if (found !== undefined) return { algorithm, digits: found };
  }
  return undefined;
}
