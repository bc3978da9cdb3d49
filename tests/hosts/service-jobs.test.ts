// Covers: agent/compliance/inspection
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { startHost } from './support/host';
import { openNetwork } from './support/network';
import { copySmallAgent } from './support/small-agent';

const HOLD = "sh -c 'while test -e /run/hold; do sleep 0.1; done'";
const SLOW_STOP = `ExecStop=${HOLD}`;
const SLOW_DEPENDENCY = '[Unit]\nRequires=dependency.service\nAfter=dependency.service';

/** A job is held until the audit has seen it. */
const SYSTEMCTL = `#!/bin/sh
/usr/bin/systemctl "$@" || exit
case "$*" in show*subject.service) test -e /run/stuck || rm -f /run/hold ;; esac`;

describe.skipIf(!canRunHosts)('a service with a pending systemd job', () => {
  let network: Awaited<ReturnType<typeof openNetwork>>;
  let host: Awaited<ReturnType<typeof startHost>>;

  const put = (path, text) => {
    mkdirSync(dirname(join(host.root, path)), { recursive: true });
    writeFileSync(join(host.root, path), text, { mode: 0o755 });
  };

  async function audit(settings, commands, running) {
    put('/etc/systemd/system/subject.service', `[Service]\nExecStart=sleep 1h\n${settings}`);
    const rules = [{ service: { service: 'subject', running } }];
    put('/srv/site/compliance/subject.yaml', JSON.stringify({ summary: 'A service', rules }));
    return host.sh(`rm -f /run/hold /run/stuck
      systemctl daemon-reload; systemctl stop subject dependency; systemctl reset-failed
      systemctl start subject; touch /run/hold
      ${commands}
      node /opt/opsbro/opsbro.mjs compliance check /srv/site`);
  }

  beforeAll(async () => {
    network = await openNetwork(185);
    host = await startHost({ network, name: 'h-185' });
    await copySmallAgent(join(host.root, 'opt/opsbro'));
    put('/usr/local/bin/systemctl', SYSTEMCTL);
    put('/etc/systemd/system/dependency.service', `[Service]\nType=oneshot\nExecStart=${HOLD}`);
    put('/srv/site/pack.yaml', 'name: site\nversion: 1.0.0\nsummary: A site.\n');
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  const queue = (verb) => `systemctl --no-block ${verb} subject`;
  const CRASH = `systemctl kill -s KILL subject; until systemctl -q is-failed subject; do :; done`;

  test.for([
    ['is stopping for a restart', SLOW_STOP, queue('restart')],
    ['is stopping for a try-restart', SLOW_STOP, queue('try-restart')],
    ['is stopping, with a start queued', SLOW_STOP, `${queue('stop')}; ${queue('start')}`],
    ['waits for a dependency in a restart', SLOW_DEPENDENCY, queue('restart')],
    ['has failed, with a start queued', SLOW_DEPENDENCY, `${CRASH}; ${queue('start')}`],
  ])('is running if it %s', async ([, settings, commands]) => {
    const { code, output } = await audit(settings, commands, true);
    expect(code, output).toBe(0);
  });

  test.for([
    ['is not stopped during a restart', queue('restart'), false, /found activ/],
    ['is not running after a stop', queue('stop'), true, /found inactive/],
    ['is reported if its job hangs', `touch /run/stuck; ${queue('restart')}`, true, /deactivating/],
    ['is not stopped while it hangs', `touch /run/stuck; ${queue('stop')}`, false, /deactivating/],
  ] as const)('%s', async ([, commands, running, found]) => {
    const { code, output } = await audit(SLOW_STOP, commands, running);
    expect(output).toMatch(found);
    expect(code).toBe(1);
  });
});
