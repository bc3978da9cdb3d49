import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { defineRuleType } from '../definitions/define-rule-type';
import { path } from '../definitions/parameter-schemas';
import { linesOf } from '../inspection/text-finding';

const PLAIN_LINE = /^\s*\\?(?<hash>[\da-f]{64})[ \t][ *]?(?<file>\/.+)$/i;
const TAGGED_LINE = /^\s*\\?SHA256 ?\((?<file>\/.+)\) ?= (?<hash>[\da-fA-F]{64})$/;

const sha256 = z
  .string()
  .regex(/^[0-9a-f]{64}$/, 'expected 64 lowercase hexadecimal digits, as printed by sha256sum');

export const fileIntegrity = defineRuleType({
  name: 'file-integrity',
  summary: 'Verifies file hashes. No remediation.',
  proof:
    'Each listed file was read and has its SHA-256. Unlisted files, permissions and the baseline itself are not verified.',
  parameters: z
    .strictObject({
      files: z.record(path, sha256).optional().describe('Files with their SHA-256.'),
      baseline: path
        .optional()
        .describe('Checksum file, such as the output of sha256sum /usr/sbin/*.'),
    })
    .refine(({ files, baseline }) => files !== undefined || baseline !== undefined, {
      error: 'expected files or a baseline',
    }),
  // It never changes the host.
  manages: () => [],
  async inspect({ files = {}, baseline }, machine) {
    const text = baseline === undefined ? '' : await machine.files.text(baseline);
    if (text === undefined)
      throw new AppError('NOT_FOUND', `${baseline} does not exist; create it with sha256sum`);
    const differences: Difference[] = [];
    for (const [file, expected] of [...Object.entries(files), ...hashesOf(text, baseline)]) {
      const found = (await machine.files.hash(file, 'sha256')) ?? 'nothing';
      if (found !== expected) differences.push({ what: `SHA-256 of ${file}`, expected, found });
    }
    return { differences, changes: [], remark: 'this rule cannot restore file content' };
  },
});

/** @throws {AppError} INVALID for a line that is not in sha256sum format */
function hashesOf(text: string, baseline = ''): (readonly [file: string, hash: string])[] {
  const hashes = linesOf(text).flatMap((source, at) => {
    const line = source.replace(/\r$/, '');
    if (line === '' || line.startsWith('#')) return [];
    const { hash, file } = (PLAIN_LINE.exec(line) ?? TAGGED_LINE.exec(line))?.groups ?? {};
    if (hash !== undefined && file !== undefined) {
      return [[line.startsWith('\\') ? unescapeName(file) : file, hash.toLowerCase()] as const];
    }
    const message = `${baseline}:${at + 1}: expected a SHA-256 and an absolute path in sha256sum format`;
    throw new AppError('INVALID', message);
  });
  if (baseline === '' || hashes.length > 0) return hashes;
  throw new AppError('INVALID', `${baseline} contains no checksums; create it with sha256sum`);
}

function unescapeName(name: string): string {
  return name.replace(/\\[\\nr]/g, (sequence) => JSON.parse(`"${sequence}"`));
}
