// @module-tag linux
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createMachineView, type MachineView } from '@/agent/compliance/inspection/machine-view';
import { firewallRule } from '@/agent/compliance/rule-types/firewall-rule';
import type { PluginExit } from '@/agent/platform/plugin-process';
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

test.each([
  ['tcp dport 22 counter packets 3 bytes 180 accept', 1],
  ['tcp dport 22 accept comment "for now"', 1],
  ['tcp dport 22 counter packets 0 bytes 0 drop', 0],
  ['ip saddr 192.0.2.1 tcp dport 22 accept', 0],
])('a forbidden rule listed as %s gives %i differences', async (listed, count) => {
  const chain = CHAIN.replace('tcp dport 22 accept', listed);
  const forbidden = { rule: 'tcp  dport 22 accept', present: 'no', first: 'no' };
  expect((await inspect(forbidden, chain)).differences).toHaveLength(count);
});

function inspectAfter(exit: PluginExit) {
  const view = createMachineView({ root: '/', run: async () => exit });
  const parameters = firewallRule.parameters.parse({ rule: 'accept', present: false });
  return firewallRule.inspect(parameters, view);
}

const failure = (stderr: string): PluginExit => ({ is: 'ended', code: 1, stdout: '', stderr });

test.each<[string, PluginExit]>([
  ['CAP_NET_ADMIN', failure('Error: cache initialization failed: Operation not permitted')],
  ['timed out', { is: 'failed', reason: 'timed out after 10 s' }],
  ['exceeds 64 KiB', { is: 'ended', code: 0, stdout: CHAIN.padEnd(65_536), stderr: '' }],
])('an unreadable chain is an error that mentions "%s"', async (cause, exit) => {
  await expect(inspectAfter(exit)).rejects.toThrow(cause);
});

test.each<[string, PluginExit]>([
  ['the chain', failure('Error: No such file or directory')],
  ['nft', { is: 'failed', reason: 'spawn nft ENOENT' }],
])('a forbidden rule is absent if %s does not exist', async (_, exit) => {
  expect((await inspectAfter(exit)).differences).toEqual([]);
});

test('a rule cannot inject a second command', () => {
  for (const rule of ['accept; flush ruleset', 'accept\nflush ruleset', 'accept comment "x"']) {
    expect(firewallRule.parameters.safeParse({ rule }).success).toBe(false);
  }
});

const canRun = process.getuid?.() === 0 && existsSync('/usr/sbin/nft');
test.runIf(canRun)(
  'nft accepts the rule and lists it normalised, with its marker',
  { tags: ['root'] },
  async () => {
    const [change] = (await inspect({ rule: 'tcp dport ssh accept', first: true }, CHAIN)).changes;
    const words = change?.is === 'command' ? change.words.map((word) => `'${word}'`).join(' ') : '';
    const made = 'nft add table inet filter; nft add chain inet filter input';
    const script = `${made}; ${words}; nft --handle list chain inet filter input`;
    const end = await runProgram(['unshare', '--net', 'sh', '-e', '-c', script]);
    const chain = end.is === 'ended' ? end.stdout : '';
    expect(chain).toContain('tcp dport 22 accept comment "opsbro-');
    expect((await inspect({ rule: 'tcp dport ssh accept' }, chain)).differences).toEqual([]);
  },
);
