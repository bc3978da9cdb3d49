// Covers: agent/compliance
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { startHost } from './support/host';
import { openNetwork } from './support/network';
import { copySmallAgent } from './support/small-agent';

const opsbro = (words) => `node /opt/opsbro/opsbro.mjs ${words} --data /var/lib/opsbro`;

/** The service runs its configuration as a script, at startup and on SIGHUP. */
const PROGRAM = `trap '. /etc/$1.conf' HUP
. /etc/$1.conf
while :; do sleep 1000 & wait; done`;

/** Name, unit settings, command, new configuration, and whether that is kept. */
const CASES = [
  ['exits', '', 'systemctl restart exits', 'exit 1', false],
  ['killed', '', 'systemctl try-restart killed.service', 'kill -KILL $$', false],
  ['loops', 'Restart=always', 'systemctl restart loops', 'exit 1', false],
  ['waits', 'Restart=always\nRestartSec=1h', 'service waits restart', 'exit 1', false],
  ['signalled', '', 'systemctl reload signalled', 'exit 1', false],
  [
    'unanswered',
    "ExecReload=sh -c 'sleep 1; . /etc/unanswered.conf'",
    'systemctl reload unanswered',
    'exit 1',
    false,
  ],
  [
    'unstarted',
    'ExecStartPre=sh /etc/unstarted.conf',
    'systemctl try-restart unstarted',
    'exit 1',
    false,
  ],
  ['quits', '', 'systemctl reload quits', 'exit 0', false],
  [
    'retries',
    'Restart=on-failure\nRestartSec=2',
    'systemctl restart retries',
    '! mkdir /run/retries || exit 1',
    true,
  ],
  ['restarted', 'Restart=always', 'systemctl restart restarted', ': new', true],
  ['reloaded', '', 'systemctl reload reloaded', ': new', true],
] as const;

/** These keep the new configuration. `stopped` is not running beforehand. */
const LATE_CASES = [
  ['late', '', 'systemctl restart late', 'sleep 10; exit 1'],
  ['late-loop', 'Restart=always', 'systemctl restart late-loop', 'sleep 10; exit 1'],
  ['late-reload', '', 'systemctl reload late-reload', 'sleep 10; exit 1'],
  ['late-kill', '', 'systemctl try-restart late-kill', 'sleep 10; kill -KILL $$'],
  ['stopped', '', 'systemctl restart stopped', 'exit 1'],
] as const;
const ALL_CASES = [...CASES, ...LATE_CASES];

describe.skipIf(!canRunHosts)('a command that exits with 0', () => {
  let network: Awaited<ReturnType<typeof openNetwork>>;
  let host: Awaited<ReturnType<typeof startHost>>;

  const put = (path, text) => {
    mkdirSync(dirname(join(host.root, path)), { recursive: true });
    writeFileSync(join(host.root, path), text);
  };

  const putUnit = (name, settings) => {
    const file = `/etc/${name}.conf`;
    put(file, ': old');
    put(
      `/etc/systemd/system/${name}.service`,
      `[Service]\nExecStart=sh /opt/program ${name}\nExecReload=sh -c 'kill -HUP $MAINPID'\n${settings}`,
    );
  };
  const putRule = (name, command, content) => {
    const rule = {
      'file-content': { file: `/etc/${name}.conf`, content },
      post_commands: [command],
    };
    const definition = { summary: name, mode: 'enforce', interval: '1h', rules: [rule] };
    put(`/etc/opsbro/packs/site/compliance/${name}.yaml`, JSON.stringify(definition));
  };
  const expectRule = (name) =>
    expect.poll(
      async () => {
        const { output } = await host.sh(opsbro('compliance state --json'));
        const [rule] = JSON.parse(output).find(({ id }) => id === `site.${name}`).rules;
        return `${rule?.state}: ${rule?.reason}`;
      },
      { interval: 2_000 },
    );
  const expectService = (name) =>
    expect.poll(async () =>
      (await host.sh(`systemctl is-active ${name}; cat /etc/${name}.conf`)).output.trim(),
    );

  beforeAll(async () => {
    network = await openNetwork(184);
    host = await startHost({ network, name: 'h-184' });
    await copySmallAgent(join(host.root, 'opt/opsbro'));
    put('/opt/program', PROGRAM);
    put('/etc/opsbro/allowlist.yaml', 'enforce: ["*"]\nfiles: [/]\nexec: ["*"]\n');
    put('/etc/opsbro/packs/site/pack.yaml', 'name: site\nversion: 1.0.0\nsummary: A site.\n');
    for (const [name, settings, command, content] of ALL_CASES) {
      putUnit(name, settings);
      putRule(name, command, content);
    }
    const { code, output } = await host.sh(`set -e; systemctl daemon-reload
      systemctl start ${ALL_CASES.map(([name]) => name).join(' ')}; systemctl stop stopped
      ${opsbro('agent service-install --wait 5m')}`);
    expect(code, output).toBe(0);
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test.for(CASES)('leaves the service %s running', async ([name, , , content, isKept]) => {
    await expectRule(name).toMatch(
      isKept ? /^(?:fixed|compliant)/ : /^error: .*the previous files were restored/s,
    );
    await expectService(name).toBe(`active\n${isKept ? content : ': old'}`);
  });

  test.for(LATE_CASES)(
    'reports the failure of %s, and a correction starts it',
    async ([name, , command]) => {
      await expectRule(name).toContain(`error: service ${name} has failed since this change`);
      putRule(name, command, ': new');
      await expectService(name).toBe('active\n: new');
      await expectRule(name).toMatch(/^(?:fixed|compliant)/);
    },
  );

  test("requested restarts in quick succession stay within systemd's start limit", async () => {
    putUnit('repeated', '[Unit]\nStartLimitIntervalSec=5\nStartLimitBurst=2');
    await host.sh('systemctl start repeated; sleep 5');
    putRule('repeated', 'systemctl restart repeated', ': new');
    await expectRule('repeated').toMatch(/^(?:fixed|compliant)/);
    const { output } = await host.sh(`for edit in 1 2 3 4 5; do
        ${opsbro('compliance resume')}; echo ": $edit" >/etc/repeated.conf; ${opsbro('compliance launch site.repeated')}
      done; journalctl -u repeated`);
    expect(output).not.toContain('start-limit-hit');
    await expectService('repeated').toBe('active\n: new');
  });

  test('a correction starts a service that crashed while the agent was killed', async () => {
    const command = 'systemctl reload unverified';
    putUnit('unverified', '');
    await host.sh('systemctl start unverified');
    putRule(
      'unverified',
      command,
      '! mkdir /run/once || systemctl kill -s KILL opsbro-agent; exit 1',
    );
    await expectRule('unverified').toContain(
      'error: service unverified has failed since this change',
    );
    putRule('unverified', command, ': corrected');
    await expectService('unverified').toBe('active\n: corrected');
  });
});
