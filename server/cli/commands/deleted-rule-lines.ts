import { type DeletedRules, leftoverLine } from '@/common/packs/deleted-rules';

/** What stays on the hosts, and the rule file that removes it. */
export function deletedRuleLines(deleted: readonly DeletedRules[] = []): string[] {
  return deleted.flatMap(({ path, leftovers, removal }) => [
    `Warning: this stays on the hosts where ${path} was applied:`,
    ...leftovers.map((leftover) => `  ${leftoverLine(leftover)}`),
    ...(removal === undefined
      ? []
      : [
          `To remove it, add ${removal.path}:`,
          ...removal.text
            .trimEnd()
            .split('\n')
            .map((line) => `  ${line}`),
        ]),
  ]);
}
