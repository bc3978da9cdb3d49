import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';
import { type ComplianceReport, type RuleResult, ruleNote } from '../compliance';
import type { ComplianceExport } from './export-compliance';

/** JUnit XML for CI servers: one suite per file and one test case per rule. */
export function complianceJunit({ host, atMs, reports }: ComplianceExport): string {
  const at = new Date(atMs).toISOString().slice(0, 19);
  const suites = reports.map((report) => suite(report, host, at));
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="compliance">\n${suites.join('')}</testsuites>\n`;
}

function suite({ id, rules }: ComplianceReport, host: string, at: string): string {
  const count = (of: string) => rules.filter((rule) => elementOf(rule) === of).length;
  const counts = `tests="${rules.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
  const cases = rules.map((rule) => testCase(id, rule));
  return `  <testsuite name="${xml(id)}" hostname="${xml(host)}" timestamp="${at}" ${counts}>\n${cases.join('')}  </testsuite>\n`;
}

function testCase(id: string, rule: RuleResult): string {
  const named = `classname="${xml(id)}" name="${xml(rule.name)}"`;
  const element = elementOf(rule);
  if (element === undefined) return `    <testcase ${named}/>\n`;
  // CI servers track test cases by name, so the title goes in the message.
  const prefix = rule.title === undefined ? '' : `${rule.title}: `;
  const message = xml(prefix + (ruleNote(rule) || rule.state));
  return `    <testcase ${named}><${element} message="${message}"/></testcase>\n`;
}

/** An unknown result is not a success. */
function elementOf({ state }: RuleResult): 'failure' | 'error' | 'skipped' | undefined {
  if (state === 'drifted') return 'failure';
  if (state === 'error' || state === 'unknown') return 'error';
  return state === 'not-eligible' || state === 'pending' ? 'skipped' : undefined;
}

/** XML 1.0 has no way to write most control characters. */
const UNWRITABLE = /[^\P{Cc}\t\n\r]|[\ufffe\uffff]/gu;

function xml(text: string): string {
  return escapeHtml(text.replace(UNWRITABLE, '\ufffd')).replaceAll('\n', '&#10;');
}
