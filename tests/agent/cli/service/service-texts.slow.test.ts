import { execFileSync, spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { initScript } from '@/agent/cli/service/init-script';
import { openrcScript } from '@/agent/cli/service/openrc-script';
import { serviceDefinition } from '@/agent/cli/service/service-definition';
import { systemdUnit } from '@/agent/cli/service/systemd-unit';
import { shellQuote } from '@/agent/platform/shell-quote';
import { systemdWord } from '@/common/node/systemd-service';

const HOSTILE = ["a b'c", '$(id)', '`id`', '"', '\\', '%n', '$HOME', 'a\nb', 'é', ''];

const definition = serviceDefinition(
  { execPath: '/usr/bin/node', script: '/usr/local/lib/opsbro/current/opsbro.mjs' },
  {
    dataDirectory: "/srv/it's here",
    configFile: '/etc/opsbro/agent.yaml',
    confinement: { is: 'looks' },
  },
);

test('memory flags go on the command line for Node.js and in the environment for the executable', () => {
  expect(definition.words.slice(0, 2)).toEqual(['/usr/bin/node', '--optimize-for-size']);
  expect(definition.environment).toEqual({});
  const executable = serviceDefinition(
    { execPath: '/usr/local/bin/opsbro', script: undefined },
    { dataDirectory: '/var/lib/opsbro', configFile: undefined, confinement: { is: 'looks' } },
  );
  expect(executable.words).toEqual([
    ...['/usr/local/bin/opsbro', 'agent', 'start', '--data', '/var/lib/opsbro'],
  ]);
  expect(executable.environment.NODE_OPTIONS).toMatch(/^--max-old-space-size=\d+ --max-semi/);
});

test('NODE_OPTIONS contains only permitted flags', () => {
  const { environment } = serviceDefinition(
    { execPath: '/x', script: undefined },
    { dataDirectory: '/d', configFile: undefined, confinement: { is: 'looks' } },
  );
  const { status } = spawnSync(process.execPath, ['-e', '0'], {
    env: { ...process.env, ...environment },
  });
  expect(status).toBe(0);
});

test('shell quoting preserves any argument', () => {
  const words = HOSTILE.map(shellQuote).join(' ');
  const output = execFileSync('/bin/sh', ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' });
  expect(output.split('\0').slice(0, -1)).toEqual(HOSTILE);
});

test('systemd quoting prevents substitution and line injection', () => {
  expect(systemdWord('/usr/bin/node')).toBe('/usr/bin/node');
  expect(systemdWord('a b')).toBe('"a b"');
  expect(systemdWord('50%$x')).toBe('50%%$$x');
  expect(systemdWord('a\nExecStartPre=/bin/x')).toBe('"a\\nExecStartPre=/bin/x"');
  expect(systemdWord('"\\')).toBe('"\\"\\\\"');
});

test('the unit starts the agent in its directory and always restarts it', () => {
  const unit = systemdUnit(definition);
  expect(unit).toMatch(/^ExecStart=\/usr\/bin\/node .* agent start --data "\/srv\/it's here" /m);
  expect(unit).toContain('\nExecReload=/bin/kill -HUP $MAINPID\n');
  expect(unit).toContain('\nRestart=always\n');
  expect(unit).toContain(`\nReadWritePaths="/srv/it's here"\n`);
});

test('OpenRC and System V scripts are valid shell', () => {
  for (const script of [openrcScript(definition), initScript(definition)]) {
    const { status, stderr } = spawnSync('/bin/sh', ['-n'], { input: script, encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  }
});
