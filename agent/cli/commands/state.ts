import { isProblem } from '@/common/base/check-state';
import { defineCommand } from '../define-command';
import { byUrgency, checkCountsText, checkNote, checkStateText } from '../format/check-text';
import { healthText } from '../format/role-text';
import { jsonOption } from '../json-option';

export default defineCommand({
  path: 'state',
  summary: 'Show host health. Exits 1 if a check or role is failing.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    const { name } = await client.info();
    const [checks, roles] = [await client.checks(), await client.roles()];
    const problems = checks.filter(({ applies, state }) => applies && isProblem(state));
    const failing = roles.filter(({ health }) => health === 'failing');
    const isHealthy = problems.length === 0 && failing.length === 0;
    if (options.json) out.json({ node: name, isWell: isHealthy, problems, failing });
    else {
      out.line(`${out.paint('bold', name)}  ${checkCountsText(checks, out)}`);
      for (const { health, id, reason } of failing) {
        out.line(`  ${healthText(health, out)} ${id}: ${reason}`);
      }
      for (const check of [...problems].sort(byUrgency)) {
        out.line(`  ${checkStateText(check.state, out)} ${check.id}: ${checkNote(check)}`);
      }
    }
    return isHealthy ? 0 : 1;
  },
});
