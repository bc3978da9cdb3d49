import { z } from 'zod';
import { presenceClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { path } from '../definitions/parameter-schemas';

export const archive = defineRuleType({
  name: 'archive',
  summary: 'Extracts an archive into a directory.',
  proof:
    'The path in creates exists; a symlink is not followed. The other extracted files and their contents are not verified.',
  parameters: z.strictObject({
    file: path
      .regex(/\.(?:tar|tar\.\w+|tgz|txz|tbz2|zip)$/, 'expected a .tar, .tar.gz or .zip')
      .describe('Local archive. Use get-url to download and verify it.'),
    directory: path.describe('Destination directory.'),
    creates: path.describe(
      'File that exists after extraction, ideally with the version in its name.',
    ),
  }),
  reserves: ({ creates }) => creates,
  manages: ({ creates }) => presenceClaims(creates, true),
  async inspect({ file, directory, creates }, { files }) {
    if ((await files.facts(creates)) !== undefined) return COMPLIANT;
    const differences = [{ what: creates, expected: `extracted from ${file}`, found: 'nothing' }];
    if ((await files.facts(file)) === undefined) {
      return { differences, changes: [], remark: `${file} does not exist` };
    }
    return { differences, changes: [{ is: 'unpack', path: directory, archive: file }] };
  },
});
