import { posix } from 'node:path';
import { z } from 'zod';
import { isLoopback } from '@/common/alerting/channels/loopback';
import { isUrl } from '@/common/base/parse-url';
import { pathClaims, pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType, type Finding, withGoal } from '../definitions/define-rule-type';
import {
  column,
  type DesiredPermissions,
  path,
  rightsSchema,
} from '../definitions/parameter-schemas';
import { hashNow } from '../files/file-reader';
import type { RequestHeaders } from '../files/http-get';
import { accessFinding } from '../inspection/effective-access';
import type { MachineView } from '../inspection/machine-view';
import { remoteChecksum } from '../inspection/remote-checksum';
import { unansweredFinding } from '../inspection/remote-lookups';
import { rightsDifferences, rightsOf } from '../inspection/rights';
import type { DownloadChange, FileHash } from '../planning/change';

const digits = (length: number) =>
  z
    .string()
    .toLowerCase()
    .regex(new RegExp(`^[0-9a-f]{${length}}$`), `expected ${length} hexadecimal digits`)
    .optional();

/** Host could lead a secret to another site, and the others belong to the connection. */
const headerName = z
  .string()
  .regex(/^[\w!#$%&'*+.^`|~-]{1,128}$/, 'expected a header name, such as Authorization')
  .refine(
    (name) =>
      !/^(?:host|connection|content-length|expect|keep-alive|range|transfer-encoding|upgrade)$/i.test(
        name,
      ),
    'this header cannot be set',
  );

const headerValue = z.string().regex(/^[\t -~]{1,16384}$/, 'expected one line of ASCII text');

export const getUrl = defineRuleType({
  name: 'get-url',
  summary: 'Downloads a file if it is missing or its hash differs.',
  proof:
    'The file has the strongest given hash, or the one that checksum_url listed within the last minute, and the given owner, group and mode, which no ACL entry widens. Without a hash, any content is compliant, and the URL is not requested again.',
  parameters: z
    .strictObject({
      url: column.regex(/^https?:\/\//, 'expected a URL').describe('Source URL.'),
      file: path.optional().describe('Destination file.'),
      dest_directory: path.optional().describe('Destination directory, instead of file.'),
      sha256: digits(64).describe('SHA-256. Without a hash, HTTPS is required.'),
      sha1: digits(40).describe('Legacy hash.'),
      md5: digits(32).describe('Legacy hash.'),
      ...rightsSchema,
      checksum_url: column
        .refine(isProtected, 'expected an https URL, because the hash authenticates the download')
        .optional()
        .describe(
          'URL of a checksum file, instead of a hash: the output of sha256sum or a BSD tool, or a bare hash.',
        ),
      headers: z
        .record(headerName, headerValue)
        .optional()
        .describe('Request headers, such as Authorization. Values may contain secrets.'),
      username: z
        .string()
        .regex(/^[^:\0\r\n]{1,1024}$/, 'expected a name without a colon')
        .optional()
        .describe('User name for HTTP basic authentication.'),
      password: z.string().max(16_384).optional().describe('Its password. Use a secret parameter.'),
    })
    .refine(({ file, dest_directory }) => (file === undefined) !== (dest_directory === undefined), {
      error: 'expected either file or dest_directory',
    })
    .refine(
      (wanted) =>
        wanted.url.startsWith('https:') || (wanted.checksum_url ?? hashOf(wanted)) !== undefined,
      {
        error: 'expected a sha256 for a download without TLS',
      },
    )
    .refine((wanted) => wanted.checksum_url === undefined || hashOf(wanted) === undefined, {
      error: 'expected either a hash or checksum_url',
    })
    .refine(({ url, checksum_url }) => checksum_url === undefined || isUrl(url), {
      path: ['url'],
      error: 'expected a URL',
    })
    .refine(({ username, password }) => (username === undefined) === (password === undefined), {
      error: 'expected both username and password',
    })
    .refine(
      ({ username, headers = {} }) =>
        username === undefined ||
        !Object.keys(headers).some((name) => /^authorization$/i.test(name)),
      { error: 'expected either username or an Authorization header' },
    )
    .refine(
      ({ url, headers, username }) => (headers ?? username) === undefined || isProtected(url),
      {
        path: ['url'],
        error: 'headers and passwords are sent only over https, or to a loopback address',
      },
    ),
  manages({ url, file, dest_directory = '/', sha256, sha1, md5, checksum_url, ...rights }) {
    const target = file ?? posix.join(dest_directory, posix.basename(url.replace(/[?#].*/, '')));
    const hashes = {
      'SHA-256 hash': sha256?.toLowerCase(),
      'SHA-1 hash': sha1?.toLowerCase(),
      'MD5 hash': md5?.toLowerCase(),
      'published hash': checksum_url && url,
    };
    return [
      ...pathClaims(target, { ...rights, type: 'file' }),
      ...valueClaims(pathObject(target), hashes),
    ];
  },
  async inspect({ url, file, dest_directory = '/', checksum_url, ...wanted }, machine) {
    const path = file ?? posix.join(dest_directory, posix.basename(new URL(url).pathname));
    const request = { path, url, headers: headersOf(wanted) };
    if (checksum_url === undefined)
      return downloadFinding({ ...request, hash: hashOf(wanted) }, wanted, machine);
    const answer = await remoteChecksum({ ...request, checksumUrl: checksum_url }, machine);
    if (answer.is === 'answered')
      return withGoal(
        await downloadFinding({ ...request, hash: answer.value }, wanted, machine),
        answer.value.digits,
      );
    // A preview can show a first download without knowing its hash.
    if (answer.is === 'undeployed' && (await machine.files.facts(path)) === undefined)
      return downloadFinding(request, wanted, machine);
    return unansweredFinding(`the checksum in ${checksum_url}`, answer);
  },
});

async function downloadFinding(
  { path: target, url, hash, headers }: Pick<DownloadChange, 'path' | 'url' | 'hash' | 'headers'>,
  wanted: DesiredPermissions,
  machine: MachineView,
): Promise<Finding> {
  const accounts = await machine.accounts();
  const rights = rightsOf(wanted, accounts);
  machine.requireLabel?.(target);
  const was = await hashNow(machine.files, target, hash?.algorithm ?? 'sha256');
  if (was === null || (hash !== undefined && was.digits !== hash.digits)) {
    const what = hash === undefined ? target : `${hash.algorithm} of ${target}`;
    const expected = hash?.digits ?? 'a file';
    return {
      differences: [{ what, expected, found: was?.digits ?? 'nothing' }],
      changes: [
        { is: 'download', path: target, url, hash, was, rights, ...(headers && { headers }) },
      ],
    };
  }
  const facts = await machine.files.facts(target);
  const differences = facts ? rightsDifferences(target, rights, facts, accounts) : [];
  if (differences.length === 0) return accessFinding(target, wanted, machine);
  return { differences, changes: [{ is: 'rights', path: target, rights }] };
}

interface Credentials {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
}

function headersOf({ headers, username, password }: Credentials): RequestHeaders | undefined {
  if (username === undefined) return headers && (() => headers);
  const authorization = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  return () => ({ ...headers, authorization });
}

/** Nobody on the network can read or change the request. */
function isProtected(url: string): boolean {
  if (!isUrl(url)) return false;
  const { protocol, hostname } = new URL(url);
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname));
}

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
