import { z } from 'zod';
import { COMPLIANT, defineRuleType } from '../define-rule-type';
import { path, rightsForm } from '../parameter-forms';
import { rightsDifferences, rightsOf } from '../rights';

export const fileRights = defineRuleType({
  name: 'file-rights',
  summary: 'A file or a directory belongs to this user and group, and has these permissions.',
  parameters: z.strictObject({ file: path.describe('The file or the directory.'), ...rightsForm }),
  async inspect({ file, ...wanted }, machine) {
    const facts = await machine.files.facts(file);
    if (facts === undefined) {
      const differences = [{ what: file, expected: 'a file', found: 'nothing' }];
      return { differences, changes: [], remark: 'this rule makes no file' };
    }
    const accounts = await machine.accounts();
    const rights = rightsOf(wanted, accounts);
    const differences = rightsDifferences(file, rights, facts, accounts);
    if (differences.length === 0) return COMPLIANT;
    const only = facts.kind === 'directory' && { isDirectory: true };
    return { differences, changes: [{ is: 'rights', path: file, rights, ...only }] };
  },
});
