import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { path, rightsSchema } from '../definitions/parameter-schemas';
import { accessFinding } from '../inspection/effective-access';
import { rightsDifferences, rightsOf } from '../inspection/rights';

export const fileRights = defineRuleType({
  name: 'file-rights',
  summary: 'Manages the owner, group and mode of a file or directory.',
  proof:
    'The path, and the target of a symlink, have the given owner, group and mode, which no ACL entry widens. ACLs are not detected with the ls of BusyBox, and the files below a directory are not examined.',
  parameters: z.strictObject({
    file: path.describe('File or directory path.'),
    ...rightsSchema,
  }),
  manages: ({ file, ...rights }) => pathClaims(file, rights),
  async inspect({ file, ...wanted }, machine) {
    const facts = await machine.files.facts(file);
    if (facts === undefined) {
      const differences = [{ what: file, expected: 'a file', found: 'nothing' }];
      return { differences, changes: [], remark: 'this rule does not create files' };
    }
    const accounts = await machine.accounts();
    const rights = rightsOf(wanted, accounts);
    const differences = rightsDifferences(file, rights, facts, accounts);
    if (differences.length === 0) return accessFinding(file, wanted, machine);
    const only = facts.kind === 'directory' && { isDirectory: true };
    return { differences, changes: [{ is: 'rights', path: file, rights, ...only }] };
  },
});
