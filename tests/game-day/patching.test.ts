// Covers: agent/patching, server/patching, app/(dashboard)/updates
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { PatchRunView } from '@/common/patching/patch-run';
import { openBrowser, openPage, overflowPx, seriousFaults } from '../e2e/support/browser';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { sh } from '../hosts/support/host';
import { PackageArchive } from '../hosts/support/package-archive';
import { temporaryDirectory } from '../package/support/commands';
import { Fleet } from './support/fleet';
import { describeChange } from './support/webhook';

const RESULTS = 'var/test-results/patching';
/** The server runs on h1, and HAProxy on h4. */
const WEB = ['h1', 'h2'] as const;
const WAIT = { timeout: 300_000, interval: 1_000 };
const TIMING = '--drain 2s --hold 5s --ignore linux.clock-sync';
const TEST_MS = 900_000;
const REQUESTS_MAX = 30_000;
/** Each backend gets several requests in the two seconds for which `RESTART` stops it. */
const REQUEST_PAUSE_MS = 200;

/** These lines of the example would hide a request to a stopped backend. */
const FAILOVER = /^ +(?:retries|option redispatch|default-server|server .* backup).*\n/gm;

const RESTART = 'systemctl stop nginx; sleep 2; systemctl start nginx';

describe.skipIf(!canRunHosts)('patch runs', () => {
  const fleet = new Fleet();
  const directory = temporaryDirectory();
  const traffic = { sent: 0, failures: [] as string[], isOn: true };
  let archive: PackageArchive;
  let browser: Browser;
  let requests: Promise<void>;

  async function publish(version: string, postinst = '') {
    await archive.publish('site', version, { postinst });
    for (const name of WEB)
      cpSync(join(directory, 'repository'), join(fleet.host(name).root, 'srv/repository'), {
        recursive: true,
      });
  }

  /** HAProxy has no health checks here, so a request to a stopped backend fails. */
  async function sendRequests() {
    while (traffic.isOn && traffic.sent++ < REQUESTS_MAX) {
      const result = await fetch(`http://${fleet.host('h4').address}:8080/`, {
        headers: { connection: 'close' },
        signal: AbortSignal.timeout(20_000),
      }).then(async (response) => (await response.text()) && response.status, String);
      if (result !== 200) traffic.failures.push(`${new Date().toISOString()} ${result}`);
      await sleep(REQUEST_PAUSE_MS);
    }
  }

  const onServer = (script: string) => sh(fleet.host('h1'), script);
  const versions = () =>
    Promise.all(WEB.map((name) => sh(fleet.host(name), 'dpkg-query -W site | cut -f2')));
  const backends = () =>
    sh(
      fleet.host('h4'),
      `awk '$1 == "server" { print $2 }' /etc/haproxy/haproxy.cfg | sort | xargs`,
    );
  const start = async (words: string): Promise<number> =>
    JSON.parse(await onServer(`opsbro patch run ${words} ${TIMING} --json`)).id;
  /** Exits 1 unless every host was updated. */
  const ended = async (id: number): Promise<PatchRunView> =>
    JSON.parse(await onServer(`opsbro patch show ${id} --wait --json 2>/dev/null || :`));
  const states = ({ hosts }: PatchRunView) => hosts.map(({ name, state }) => `${name} ${state}`);
  const notified = (id: number) => fleet.changes.filter(({ check }) => check === `patch.run-${id}`);

  beforeAll(async () => {
    mkdirSync(RESULTS, { recursive: true });
    archive = await PackageArchive.open(join(directory, 'repository'), join(directory, 'key'));
    const web = {
      prepare: `systemctl disable --now postgresql redis-server 2>&1; rm -f /etc/apt/sources.list.d/*
        echo 'deb [trusted=yes] copy:/srv/repository ./' >/etc/apt/sources.list`,
      configure: 'opsbro agent parameters add groups web; opsbro agent allow updates',
    };
    const balancer = `opsbro agent parameters add groups balancer
      opsbro agent allow --rule-type generator --rule-path /etc/haproxy/haproxy.cfg \\
        --rule-command haproxy --rule-command 'systemctl reload haproxy'`;
    await fleet.start(
      [
        ...WEB.map((host) => ({ host, ...web })),
        { host: 'h4', kind: 'balancer', configure: balancer },
      ],
      join(RESULTS, 'webhook.jsonl'),
      246,
    );
    await publish('1');
    for (const name of WEB) await fleet.act(name, 'apt-get update; apt-get install -y site');
    await onServer('opsbro packs pull /srv/packs');
    cpSync('examples/balanced', join(fleet.host('h1').root, 'srv/packs'), { recursive: true });
    const template = join(fleet.host('h1').root, 'srv/packs/site/generators/templates/haproxy.tpl');
    writeFileSync(template, readFileSync(template, 'utf8').replace(FAILOVER, ''));
    await onServer('opsbro packs push /srv/packs --reason site');
    await vi.waitFor(async () => {
      expect(await backends()).toBe('h1 h2');
      expect(await fleet.call('roles.list')).toMatchObject([{ passing: 2 }]);
    }, WAIT);
    browser = await openBrowser();
    requests = sendRequests();
  });

  afterAll(async () => {
    traffic.isOn = false;
    await requests;
    await browser?.close();
    await fleet.stop();
    await archive?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test(
    'a browser patches and reboots two hosts, including the server, without a failed request or an alert',
    async () => {
      await publish('2', `${RESTART}; touch /run/reboot-required`);
      for (const name of WEB)
        await fleet.act(name, 'apt-get update; opsbro collectors run package_updates');
      const url = `https://${fleet.host('h1').address}:${await serverPort()}`;
      const { page } = await openPage(browser, url, {
        ignoreHTTPSErrors: true,
        viewport: { width: 1440, height: 900 },
      });
      page.setDefaultTimeout(120_000);
      async function inspect(name: string) {
        for (const width of [375, 1440]) {
          await page.setViewportSize({ width, height: 900 });
          await page.screenshot({
            path: join(RESULTS, `${name}-${width}.png`),
            fullPage: true,
            animations: 'disabled',
          });
          expect(await overflowPx(page)).toBe(0);
        }
        expect(await seriousFaults(page)).toEqual([]);
      }
      await page.goto(`${url}/updates`);
      await page.getByLabel('Email').fill('admin@example.org');
      await page.getByLabel('Password', { exact: true }).fill('correct horse battery');
      await page.keyboard.press('Enter');
      await page.getByText(/Updates are pending on 2 of 3 nodes/).waitFor();
      await inspect('updates');
      await page.getByRole('link', { name: 'New patch run' }).click();
      await page.getByRole('button', { name: 'Grant it to my account' }).click();
      await page.getByLabel('Install', { exact: true }).selectOption('all');
      await page.getByText('Order and timing').click();
      await page.getByLabel('Drain time').fill('2s');
      await page.getByLabel('Healthy period').fill('5s');
      await page.getByLabel('Do not wait for').fill('linux.clock-sync');
      await page.getByRole('button', { name: 'Preview' }).click();
      await page.getByRole('row', { name: /h1.*canary.*site\.web.*site/ }).waitFor();
      await page.getByRole('row', { name: /h4.*left out.*opsbro agent allow updates/ }).waitFor();
      await inspect('preview');
      const reboots = (async () => {
        for (const name of WEB) await fleet.host(name).followReboot();
      })();
      await page.getByRole('button', { name: 'Start on 2 hosts' }).click();
      await Promise.race([
        reboots,
        page.getByText('Stopped', { exact: true }).waitFor({ timeout: TEST_MS }),
      ]);
      expect(states(await ended(1))).toEqual(['h1 updated', 'h2 updated', 'h4 skipped']);
      await page.getByText('2 updated').waitFor();
      await page.getByText('Incomplete', { exact: true }).first().waitFor();
      await page.getByRole('button', { name: 'Details of h2' }).click();
      await page.getByText('site 1 → 2').waitFor();
      await inspect('run');
      await page.context().close();

      expect(await versions()).toEqual(['2', '2']);
      expect(await backends()).toBe('h1 h2');
      expect(traffic.sent).toBeGreaterThan(200);
      expect(traffic.failures).toEqual([]);
      expect(fleet.changes.map(describeChange)).toEqual([]);
      expect(await sh(fleet.host('h2'), 'cat /var/lib/opsbro/exec/audit.jsonl')).toMatch(
        /patch run 1.*"do":"reboot"/,
      );
      expect(await sh(fleet.host('h2'), 'systemctl show -p NoNewPrivileges opsbro-agent')).toMatch(
        /=yes/,
      );
    },
    TEST_MS,
  );

  test(
    'a package that breaks the service stops at the first host, and a retry survives kills during dpkg',
    async () => {
      await publish('3', 'systemctl stop nginx; echo Migration skipped');
      // The timeout outlasts the minute for which agents back off when the server is killed.
      const id = await start(`'node::h1 | node::h2' site --timeout 90s`);
      expect(states(await ended(id))).toEqual(['h1 failed', 'h2 waiting']);
      await expect
        .poll(() => notified(id)[0]?.message, WAIT)
        .toMatch(/stopped at h1. Not healthy.*Migration skipped/s);
      expect(await versions()).toEqual(['3', '2']);
      expect(await backends()).toBe('h2');

      await publish(
        '4',
        'touch /run/installing; until [ -e /run/continue ]; do sleep 0.2; done; systemctl start nginx',
      );
      await fleet.act('h2', 'touch /run/continue');
      await onServer(`opsbro patch retry ${id} h1`);
      await expect
        .poll(async () => (await fleet.host('h1').sh('test -e /run/installing')).code, WAIT)
        .toBe(0);
      await fleet.act('h1', 'systemctl kill -s KILL opsbro-agent');
      await fleet.act('h1', 'systemctl kill -s KILL opsbro-server');
      await fleet.act('h1', 'sleep 1; pgrep -x dpkg; touch /run/continue');
      await vi.waitFor(() => fleet.call('roles.list'), WAIT);
      await onServer('opsbro patch runs');
      const run = await ended(id);
      expect(states(run), run.reason).toEqual(['h1 updated', 'h2 updated']);
      expect(await versions()).toEqual(['4', '4']);
      expect(await sh(fleet.host('h1'), 'dpkg --audit')).toBe('');
      expect(await onServer(`opsbro patch show ${id} h1`)).toMatch(
        /site 3 → 4.*Setting up site \(4\)/s,
      );
      expect(traffic.failures).toEqual([]);
    },
    TEST_MS,
  );

  test(
    'a host that stays down stops the run and keeps its turn',
    async () => {
      const id = await start('node::h2 --all --reboot always --timeout 20s');
      await fleet.host('h2').followReboot({ staysDown: true });
      expect(states(await ended(id))).toEqual(['h2 failed']);
      await expect
        .poll(() => notified(id)[0]?.message, WAIT)
        .toMatch(/h2. The host has not come back/);
      const other = await start('node::h1 --all --reboot always');
      await expect
        .poll(() => onServer(`opsbro patch show ${other}`), WAIT)
        .toContain(`Waiting for h2 in patch run ${id}`);
      expect(await backends()).toBe('h1');
      expect(traffic.failures).toEqual([]);
    },
    TEST_MS,
  );

  async function serverPort(): Promise<string> {
    const { joinString } = await fleet.call('enrolment.create', {});
    return joinString.split(':').at(-1);
  }
});
