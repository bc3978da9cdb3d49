import { z } from 'zod';
import { withStandardNames } from '@/common/base/standard-names';
import { defineCommand } from '../../define-command';
import { explanationLines } from '../../format/explanation-lines';
import { healthText } from '../../format/role-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'roles explain',
  summary: "Evaluate a role's health condition and explain the result.",
  options: { json: jsonOption },
  arguments: { name: z.string().describe('A role, such as web.shop.') },
  async run({ options, arguments: { name }, agent, out }) {
    const explained = await (await agent()).explainRole(name);
    if (options.json) {
      out.json(withStandardNames(explained, ['card']));
      return 0;
    }
    const { card, healthyIf } = explained;
    out.line(`${healthText(card.health, out)} ${out.paint('bold', card.id)}: ${card.summary}`);
    if (card.reason !== '') out.line(card.reason);
    out.line(out.paint('dim', `${card.path} (pack ${card.pack}, level ${card.level})`));
    if (card.needs.length > 0) out.line(`needs ${card.needs.join(', ')}`);
    out.line();
    out.line(out.paint('bold', 'healthy_if'));
    for (const line of explanationLines(healthyIf, out)) out.line(`  ${line}`);
    return 0;
  },
});
