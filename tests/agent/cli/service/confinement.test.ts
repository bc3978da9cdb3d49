import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { confinementOf, FILE_TYPES } from '@/agent/cli/service/confinement';
import { systemdUnit } from '@/agent/cli/service/systemd-unit';
import { RULE_TYPE_NAMES } from '@/agent/compliance/definitions/rule-types';

const ceiling = { enforce: ['motd', 'file-line'], files: ['/etc/motd', '/srv/a b/'], exec: [] };
const unitFor = (allowed: Parameters<typeof confinementOf>[0]) =>
  systemdUnit({
    words: ['/usr/bin/opsbro'],
    environment: {},
    dataDirectory: '/var/lib/opsbro',
    confinement: confinementOf(allowed),
  });

test('with an empty allowlist, the service may write only its own directory and temporary files', () => {
  const unit = unitFor({ enforce: [], files: ['/'], exec: ['*'] });
  expect(unit).toContain('\nReadWritePaths=/var/lib/opsbro\nReadWritePaths=-/tmp -/var/tmp\n');
  expect(unit).toContain(
    '\nCapabilityBoundingSet=CAP_DAC_READ_SEARCH CAP_SYS_PTRACE CAP_DAC_OVERRIDE CAP_NET_RAW\n',
  );
  expect(unit).toContain('\nProtectSystem=strict\n');
});

test('file rules get write access to their directories, without privilege escalation', () => {
  const unit = unitFor(ceiling);
  expect(unit).toContain('\nReadWritePaths=/var/lib/opsbro -/etc "-/srv/a b/"\n');
  expect(unit).toContain('\nNoNewPrivileges=yes\n');
});

test.each([
  ['/home/', 'no'],
  ['/root/.bashrc', 'no'],
  ['/home/app/.ssh/', 'read-only'],
])('allowing %s sets ProtectHome=%s', (path, value) => {
  expect(unitFor({ ...ceiling, files: [path] })).toContain(`\nProtectHome=${value}\n`);
});

test.each([
  ['a type of rule that runs programs', { ...ceiling, enforce: ['motd', 'package'] }],
  ['all types', { ...ceiling, enforce: ['*'] }],
  ['a command after a change', { ...ceiling, exec: ['systemctl reload nginx'] }],
  ['every file', { ...ceiling, files: ['/'] }],
  ['settings of the kernel', { ...ceiling, files: ['/proc/sys/vm/'] }],
])('%s requires an unconfined service', (_, allowed) => {
  expect(unitFor(allowed)).not.toMatch(/^(?:Protect|Restrict|Capab|NoNew|SystemCall|ReadWrite)/m);
});

test('file-only rule types run no programs', () => {
  for (const name of FILE_TYPES.filter((type) => type !== 'generator')) {
    expect(RULE_TYPE_NAMES).toContain(name);
    const path = join('agent/compliance/rule-types', `${name}.ts`);
    const source = readFileSync(path, 'utf8');
    expect(source).not.toMatch(/is: 'command'|check:(?! checkParameter)/);
    // An author's validator must be in `exec`, which lifts the confinement.
    if (source.includes('checkParameter')) expect(source).toContain('isFree: true');
  }
});
