import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { MachineView } from '@/agent/compliance/machine-view';
import { firewallRule } from '@/agent/compliance/rule-types/firewall-rule';
import { runProgram } from '../run-program';

/** As nft 1.0.6 prints a chain. */
const CHAIN = `table inet filter {
	chain input { # handle 1
		type filter hook input priority filter; policy drop;
		tcp dport 22 accept # handle 4
	}
}
`;

function inspect(parameters: unknown, chain: string | undefined) {
  const view = { firewallChain: async () => chain } as unknown as MachineView;
  return firewallRule.inspect(firewallRule.parameters.parse(parameters), view);
}

test('an externally created rule matches and is deleted by handle', async () => {
  expect((await inspect({ rule: 'tcp dport 22 accept' }, CHAIN)).changes).toEqual([]);
  const gone = await inspect({ rule: 'tcp dport 22 accept', present: false }, CHAIN);
  expect(gone.changes).toMatchObject([
    { words: ['nft', 'delete', 'rule', 'inet', 'filter', 'input', 'handle', '4'] },
  ]);
  expect(await inspect({ rule: 'accept' }, undefined)).toMatchObject({
    differences: [{ found: 'no such chain' }],
    changes: [],
  });
});

test('a rule cannot inject a second command', () => {
  for (const rule of ['accept; flush ruleset', 'accept\nflush ruleset', 'accept comment "x"']) {
    expect(firewallRule.parameters.safeParse({ rule }).success).toBe(false);
  }
});

const canRun = process.getuid?.() === 0 && existsSync('/usr/sbin/nft');
test.runIf(canRun)('nft accepts the rule and lists it normalised, with its marker', async () => {
  const [change] = (await inspect({ rule: 'tcp dport ssh accept', first: true }, CHAIN)).changes;
  const words = change?.is === 'command' ? change.words.map((word) => `'${word}'`).join(' ') : '';
  const made = 'nft add table inet filter; nft add chain inet filter input';
  const script = `${made}; ${words}; nft --handle list chain inet filter input`;
  const end = await runProgram(['unshare', '--net', 'sh', '-e', '-c', script]);
  const chain = end.is === 'ended' ? end.stdout : '';
  expect(chain).toContain('tcp dport 22 accept comment "opsbro-');
  expect((await inspect({ rule: 'tcp dport ssh accept' }, chain)).differences).toEqual([]);
});
