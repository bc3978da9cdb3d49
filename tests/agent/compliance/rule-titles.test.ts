import { expect, onTestFinished, test } from 'vitest';
import { compileRules } from '@/agent/compliance/definitions/compiled-rules';
import { rulesDescriptorOf, toReportedRuleEvent } from '@/agent/reporting/rules-descriptor';
import { exportCompliance } from '@/common/compliance/export/export-compliance';
import { reportedRuleEvent } from '@/common/compliance/reported-rules';
import { documentForProtocol } from '@/common/protocol/node-document';
import { language } from '../monitoring/checks/check-file';
import { ComplianceRig, ruleFile } from './compliance-rig';

const PLAIN = 'summary: x\nrule:\n  name: greeting\n  motd: {text: x}\n';
const TITLED = `${PLAIN}  title: Message of the day\n`;

async function runTitled() {
  const rig = new ComplianceRig();
  onTestFinished(() => rig.stop());
  rig.load({ motd: TITLED });
  return rig.open.compliance.run('motd');
}

test.each(['csv', 'html', 'junit', 'sarif'] as const)(
  'the %s export has titles',
  async (format) => {
    const text = exportCompliance({ host: 'web', atMs: 0, reports: [await runTitled()] }, format);
    expect(text).toContain('Message of the day');
  },
);

test('an older server receives the same name and version, without the title', async () => {
  const report = await runTitled();
  const documentOf = (text: string) => {
    const json = JSON.stringify(
      rulesDescriptorOf(report, compileRules(ruleFile('motd', text), language)),
    );
    return { kind: 'rules', key: report.id, json } as const;
  };
  expect(documentForProtocol(9, documentOf(TITLED)).json).toContain('Message of the day');
  expect(JSON.parse(documentForProtocol(8, documentOf(TITLED)).json)).toEqual(
    JSON.parse(documentOf(PLAIN).json),
  );
});

test('reported events identify a rule by name only', () => {
  const event = {
    rules: 'a.b',
    rule: 'c',
    atMs: 1,
    from: 'pending',
    to: 'drifted',
    text: '',
    changes: [],
  } as const;
  expect(reportedRuleEvent.parse(toReportedRuleEvent({ ...event, title: 'C' }))).toEqual(event);
});
