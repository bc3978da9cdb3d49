import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RuleResult } from '@/common/compliance/compliance';
import { buildRuleKeeper } from './build-rule-keeper';
import type { Rules } from './converging-rules';
import { sh, type TestHost } from './host';

const ALLOWLIST = '{enforce: ["*"], files: [/], exec: [touch]}';

/** Enforces rules with a fresh agent. @returns a line for each: its type, status and reason */
export type Enforce = (...rules: Rules) => Promise<string[]>;

/** Installs the compliance engine on a host, so that it runs that host's programs. */
export async function enforceOn(host: Pick<TestHost, 'name' | 'root' | 'sh'>): Promise<Enforce> {
  await buildRuleKeeper(join(host.root, 'srv'));
  await sh(
    host,
    `mkdir -p /var/lib/keeper/owner; cd /var/lib/keeper/owner
    echo '${ALLOWLIST}' >allowlist.yaml`,
  );
  return async (...rules) => {
    const all = rules.map(([type, wanted]) => ({ [type]: wanted }));
    const file = JSON.stringify({ summary: 'x', mode: 'enforce', rules: all });
    writeFileSync(join(host.root, 'srv/rules.yaml'), file);
    const command = 'node /srv/keep-rules.mjs / /var/lib/keeper "$(cat /srv/rules.yaml)"';
    const results: RuleResult[] = JSON.parse(await sh(host, command));
    return results.map(({ type, state, reason }) => `${type} ${state} ${reason}`.trim());
  };
}
