import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { path, rightsSchema } from '../definitions/parameter-schemas';
import { accessFinding } from '../inspection/effective-access';
import { rightsDifferences, rightsOf } from '../inspection/rights';

export const directory = defineRuleType({
  name: 'directory',
  summary: 'Manages a directory and its permissions. The parent must exist.',
  proof:
    'The path is a directory with the given owner, group and mode, which no ACL entry widens. Its contents and its default ACL are not examined.',
  parameters: z.strictObject({ directory: path.describe('Directory path.'), ...rightsSchema }),
  manages: ({ directory, ...rights }) => pathClaims(directory, { ...rights, type: 'directory' }),
  async inspect({ directory: wanted, ...wantedRights }, machine) {
    const accounts = await machine.accounts();
    const rights = rightsOf(wantedRights, accounts);
    const facts = await machine.files.facts(wanted);
    if (facts?.kind !== 'directory') {
      const found = facts === undefined ? 'nothing' : `a ${facts.kind}`;
      const differences = [{ what: wanted, expected: 'a directory', found }];
      if (facts === undefined) {
        return { differences, changes: [{ is: 'directory', path: wanted, rights }] };
      }
      return { differences, changes: [], remark: `a ${facts.kind} exists at this path` };
    }
    const differences = rightsDifferences(wanted, rights, facts, accounts);
    if (differences.length === 0) return accessFinding(wanted, wantedRights, machine);
    return { differences, changes: [{ is: 'rights', path: wanted, rights, isDirectory: true }] };
  },
});
