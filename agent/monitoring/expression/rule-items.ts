import type { Json } from '@/common/base/json';
import {
  type Difference,
  differenceText,
  type RuleResult,
  ruleNote,
} from '@/common/compliance/compliance';
import { CONTENT_HIDDEN } from '@/common/compliance/difference-sentence';

/** Details reach notification channels, and may quote a line of /etc/passwd. */
const PASSWORD_HASH = /:!?\$\w+\$[^:"]+:?/g;

function redacted(text: string): string {
  return text.replace(PASSWORD_HASH, ':(hash):');
}

/** A rule as an entry for `for_each`. */
export function ruleItems(name: string, rule: RuleResult): Json[] {
  return [
    {
      name,
      item_title: rule.title ?? rule.name,
      state: rule.state,
      detail: redacted(ruleNote(rule)),
    },
  ];
}

/** A rule, followed by a child item for each of its violations. */
export function violationItems(name: string, rule: RuleResult): Json[] {
  if (rule.state !== 'drifted' || rule.differences.length === 0) return ruleItems(name, rule);
  const item_title = rule.title ?? rule.name;
  return [
    { name, item_title, state: 'itemized', detail: '' },
    ...rule.differences.map((difference) => ({
      name: `${name} (${redacted(subjectOf(difference))})`,
      item_title,
      subject: redacted(subjectOf(difference)),
      parent_item: name,
      state: rule.state,
      detail: redacted(differenceText(difference)),
    })),
  ];
}

/** Identifies a violation without its line number, which unrelated edits change. */
function subjectOf({ what, found }: Difference): string {
  const account = /\((account .+)\)$/.exec(what)?.[1];
  if (account !== undefined) return account;
  return found.endsWith(CONTENT_HIDDEN) ? what : `${what.replace(/^line \d+ of /, '')}: ${found}`;
}
