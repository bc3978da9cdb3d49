import { expect, test } from 'vitest';
import { briefConditionReason, falseConditionReason } from '@/common/expression/condition-reason';
import { createProgram } from '@/common/expression/program';
import { language, surroundings } from '../monitoring/checks/check-file';

const host = {
  platform: 'linux',
  fileKind: async (path) => (path === '/etc/hosts' ? 'file' : undefined),
};
const around = { ...surroundings(() => ({ a: { kind: 'secret', on: false, size: 1 } }))(), host };

test.each([
  ["file_exists('/etc/sudoers')", '/etc/sudoers does not exist'],
  ["not file_exists('/etc/hosts')", '/etc/hosts exists'],
  ["file_exists('/etc/hosts') and is_dir('/etc/cron.d')", 'there is no directory /etc/cron.d'],
  ["file_exists('/a') or file_exists('/b')", '/a does not exist, and /b does not exist'],
  ["{{collector.a.on}} and file_exists('/a')", 'collector.a.on is off or empty'],
  ["{{collector.a.kind}} == 'none'", "collector.a.kind is not 'none'"],
  ['{{collector.a.size}} != 1', 'collector.a.size is 1'],
  ["system_get_os() == 'windows'", "the operating system is not 'windows'"],
  ['{{collector.a.size}} * 2 > 5', 'the condition {{collector.a.size}} * 2 > 5 is false'],
])('a rule with the condition %s is not eligible because %s', async (text, reason) => {
  expect(await falseConditionReason(createProgram(text, language), around)).toBe(reason);
});

test.each([
  ["is_in_group('canary')", 'this node is not in the group canary'],
  ["not is_in_group('canary')", 'this node is in the group canary'],
  ['is_leader()', 'this node is not the Raft leader'],
  ["has_package('nginx')", 'nginx is not installed'],
  ["not file_exists('/a') and file_exists('/b')", 'its condition is not met on this node'],
  ['{{collector.a.size}} > 5', 'its condition is not met on this node'],
])('a check with the condition %s does not apply because %s', (text, reason) => {
  expect(briefConditionReason(createProgram(text, language))).toBe(reason);
});
