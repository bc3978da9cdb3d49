import { formatDuration } from '@/common/base/duration';
import { withStandardNames } from '@/common/base/standard-names';
import type { CheckReport } from '@/common/monitoring/check-report';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { byUrgency, checkCountsText, checkNote, reportStateText } from '../../format/check-text';
import { jsonOption } from '../../json-option';
import type { Output } from '../../output';

export default defineCommand({
  path: 'monitoring state',
  summary: 'Show check status, problems first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const checks = [...(await (await agent()).checks())].sort(byUrgency);
    if (options.json) {
      out.json(withStandardNames(checks, ['*.way']));
      return 0;
    }
    const nowMs = systemClock.wallMs();
    await out.table({
      columns: [
        { title: 'state' },
        { title: 'check' },
        { title: 'for', align: 'right' },
        { title: 'output', flexible: true },
      ],
      rows: checks.map((check) => row(check, nowMs, out)),
    });
    out.line();
    out.line(checkCountsText(checks, out));
    return 0;
  },
});

function row(check: CheckReport, nowMs: number, out: Output): string[] {
  if (!check.applies) return [out.paint('dim', '○ –'), check.id, '–', checkNote(check)];
  const lasting = formatDuration(nowMs - check.sinceMs);
  return [reportStateText(check, out), check.id, lasting, checkNote(check)];
}
