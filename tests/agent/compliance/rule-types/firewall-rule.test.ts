// @module-tag linux
import { expect, test } from 'vitest';
import { createMachineView, type MachineView } from '@/agent/compliance/inspection/machine-view';
import { firewallRule } from '@/agent/compliance/rule-types/firewall-rule';
import type { PluginExit } from '@/agent/platform/plugin-process';

/** As nft 1.0.6 prints a chain. */
const CHAIN = `table inet filter {
	chain input { # handle 1
		type filter hook input priority filter; policy drop;
		tcp dport 22 accept # handle 4
	}
}
`;

const OUTLINE = '\tchain input {\n\t\ttype filter hook input\n';

/** Neither firewalld nor ufw is installed. */
const files = { facts: async () => undefined };

function inspect(parameters: unknown, chain: string | undefined) {
  // The normal form of every rule in these tests.
  const ask = async () => ({ is: 'ended', code: 0, stdout: CHAIN, stderr: '' });
  const view = { firewallChain: async () => chain, ask, files } as unknown as MachineView;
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

test('without a normal form, an added rule is recognised by its marker', async () => {
  let chain = CHAIN;
  const ask = async (words: readonly string[]) =>
    words.join().includes('unshare')
      ? failure('unshare failed: Operation not permitted')
      : { is: 'ended', code: 0, stdout: OUTLINE, stderr: '' };
  const view = { firewallChain: async () => chain, ask, files } as unknown as MachineView;
  const parameters = firewallRule.parameters.parse({ rule: 'tcp dport http accept' });
  const [add] = (await firewallRule.inspect(parameters, view)).changes;
  const added = add?.is === 'command' ? add.words.at(-1) : undefined;
  chain = CHAIN.replace('tcp dport 22 accept', added?.replace('http', '80') ?? '');
  expect((await firewallRule.inspect(parameters, view)).differences).toEqual([]);
});
