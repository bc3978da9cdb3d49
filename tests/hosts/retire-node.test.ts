// Covers: server/ingest/retirement, server/fleet, agent/compliance/generators, agent/cluster
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { openConsoleServer } from '@/server/api/console/console-server';
import { type GossipHost, GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';
import { runServerCommand } from '../support/console-rig';
import { quietLog } from '../support/test-database';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { must, run } from './support/run';

const canRun =
  lacksSwitch() === undefined && ['/usr/sbin/haproxy', '/usr/sbin/nft'].every(existsSync);
const OWNER = '/etc/opsbro';
const [BALANCER, DATABASE] = [0, 1];
const APPS = [2, 3, 4];

/** No retries and no health checks, so that every wrong backend fails a request. */
const HAPROXY = `defaults
  mode http
  retries 0
  timeout connect 5s
  timeout client 20s
  timeout server 20s
listen shop
  bind *:80
`;
const BACKENDS = `${HAPROXY}{% for m in service_members('shop') %}
  server {{ m.name }} {{ m.address }}:{{ m.port }}
{% endfor %}
`;
const FIREWALL = `add table inet shop
delete table inet shop
table inet shop {
  chain input {
    type filter hook input priority filter;
{% for m in enrolled_members('app') %}
    ip saddr {{ m.address }} tcp dport 5432 accept
{% endfor %}
    tcp dport 5432 tcp flags syn reject with tcp reset
  }
}
`;
const LISTS = `{% for m in ok_nodes('app') %}
ok {{ m.display_name }}
{% endfor %}
{% for m in nodes.values() if 'app' in m.groups %}
node {{ m.display_name }} {{ m.state }}
{% endfor %}
`;

/** Each request needs a new database connection, a moment after it has arrived. */
const application = (name: string, database: string): string => `
  require('http').createServer((_, response) => setTimeout(() => {
    require('net').connect(5432, '${database}')
      .on('connect', function () { this.destroy(); response.end('${name}'); })
      .on('error', () => response.writeHead(500).end('${name} has no database'));
  }, 300)).listen(8080)`;

describe.skipIf(!canRun)(
  'a site with HAProxy and a database behind nftables',
  { shuffle: false },
  () => {
    let folder: string;
    let lab: GossipHosts;
    let server: HostsServer;
    let hadOwner: boolean;
    let closeConsole: (() => unknown) | undefined;
    const started: ChildProcess[] = [];

    const put = (path: string, text: string): void => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    };
    const read = (name: string): string =>
      existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '';
    const inside = ({ namespace }: GossipHost): string[] => ['netns', 'exec', namespace];
    const serve = (port: number, script: string): void => {
      const words = [...inside(lab.at(port)), process.execPath, '-e', script];
      started.push(spawn('ip', words, { stdio: 'ignore' }));
    };
    const cli = (...words: string[]) => runServerCommand(folder, words);
    const backends = (): string[] => (read('haproxy.cfg').match(/host-\d/g) ?? []).sort();

    /** The hosts that the loaded ruleset admits. */
    async function admitted(): Promise<string[]> {
      const { output } = await run('ip', [...inside(lab.at(DATABASE)), 'nft', 'list', 'ruleset']);
      return lab.hosts
        .filter(({ address }) => output.includes(`${address} `))
        .map(({ name }) => name);
    }

    /** @returns the count of each distinct response while `work` ran */
    async function underLoad(work: () => Promise<void>): Promise<Record<string, number>> {
      const responses: Record<string, number> = {};
      let isDone = false;
      const client = async (): Promise<void> => {
        while (!isDone) {
          const text = await fetch(`http://${lab.at(BALANCER).address}/`, {
            headers: { connection: 'close' },
          }).then(
            (response) => response.text(),
            (error: Error) => `failed: ${error.cause}`,
          );
          responses[text] = (responses[text] ?? 0) + 1;
        }
      };
      const clients = Array.from({ length: 6 }, client);
      await work().finally(() => {
        isDone = true;
      });
      await Promise.all(clients);
      return responses;
    }

    function writePack(): void {
      const site = join(folder, 'packs/site');
      const generator = (name: string, group: string, template: string, more = ''): void => {
        put(join(site, `generators/templates/${name}.tpl`), template);
        put(
          join(site, `generators/${name.split('.')[0]}.yaml`),
          `summary: A file\nif: is_in_group('${group}')\npath: ${join(folder, name)}\ntemplate: ${name}.tpl\n${more}`,
        );
      };
      put(join(site, 'pack.yaml'), 'name: site\nversion: 1.0.0\nsummary: A site.\n');
      put(
        join(site, 'parameters.yaml'),
        'password: { type: string, default: "", secret: true, help: Of the database. }\n',
      );
      put(
        join(site, 'roles/shop.yaml'),
        'summary: Shop\ngroup: app\nname: shop\nport: 8080\nhealthy_if: "True"\n',
      );
      const reload = `[sh, -c, 'kill -USR2 "$(cat "$0")"', "${join(folder, 'haproxy.pid')}"]`;
      generator('haproxy.cfg', 'lb', BACKENDS, `command: ${reload}\n`);
      generator('firewall.nft', 'db', FIREWALL, `command: [nft, -f, ${folder}/firewall.nft]\n`);
      generator('lists.txt', 'db', LISTS);
      generator('app.env', 'app', 'PASSWORD={{ parameters.password }}\n', 'mode: audit\n');
    }

    async function enrol(host: GossipHost, group: string): Promise<void> {
      const { joinString } = await server.admin().enrolment.create({ groups: [group] });
      const joined = await host.run('agent', 'join', '--join-file', host.write('join', joinString));
      expect(joined.code, joined.output).toBe(0);
      await host.start();
      // All namespaces have the same host name.
      const nodeId = (await host.client.info()).nodeId;
      const edit = { nodeId, displayName: host.name, groups: [group], collectorIntervalsMs: {} };
      await server.admin().nodes.edit(edit);
    }

    async function voters(): Promise<string[]> {
      const { output } = await lab.at(BALANCER).run('raft', 'state', '--json');
      const status = JSON.parse(output);
      return status.leader ? status.voters.map(({ name }: { name: string }) => name).sort() : [];
    }

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'obr-'));
      const program = join(inject('agentDirectory'), 'opsbro.mjs');
      const place = { name: 'obr', prefix: '10.86', hosts: 5, program, folder, hasPacks: false };
      lab = await GossipHosts.open(place);
      server = await startHostsServer(lab.switch.ownAddress, inject('agentDirectory'), 21_860);
      const directory = join(folder, 'server');
      mkdirSync(directory, { mode: 0o700 });
      const { services } = server;
      const setUpLink = async (): Promise<string> => '';
      const local = await openConsoleServer({ services, directory, log: quietLog, setUpLink });
      closeConsole = () => local.close();
      hadOwner = existsSync(OWNER);
      mkdirSync(OWNER, { recursive: true });
      for (const { namespace } of lab.hosts) {
        const allowlist = `enforce: [generator]\nfiles: [${folder}/]\nexec: [nft, sh]\n`;
        put(`/etc/netns/${namespace}/opsbro/allowlist.yaml`, allowlist);
      }
      const [file, pid] = [join(folder, 'haproxy.cfg'), join(folder, 'haproxy.pid')];
      put(file, HAPROXY);
      await must('ip', ...inside(lab.at(BALANCER)), 'haproxy', '-W', '-D', '-f', file, '-p', pid);
      serve(
        DATABASE,
        "require('net').createServer((one) => one.on('error', () => {})).listen(5432)",
      );
      for (const port of APPS) serve(port, application(`host-${port}`, lab.at(DATABASE).address));
      const { zones } = server.admin();
      await zones.switchGossip({ name: 'default', isOn: true });
      await zones.switchDns({ name: 'default', isOn: true });
      // The oldest nodes become the voters.
      for (const port of APPS) await enrol(lab.at(port), 'app');
      await Promise.all([enrol(lab.at(BALANCER), 'lb'), enrol(lab.at(DATABASE), 'db')]);
      await zones.switchRaft({ name: 'default', isOn: true });
      writePack();
      put(join(folder, 'password'), 'correct horse');
      for (const words of [
        ['packs', 'push', join(folder, 'packs'), '--reason', 'Site'],
        ['packs', 'secrets', 'set', 'site', 'password', '--file', join(folder, 'password')],
      ]) {
        const { code, stderr } = await cli(...words);
        expect(code, stderr).toBe(0);
      }
    });

    afterAll(async () => {
      for (const child of started) child.kill('SIGKILL');
      if (read('haproxy.pid') !== '') await run('kill', [read('haproxy.pid').trim()]);
      await Promise.all(lab?.hosts.map((host) => host.kill('SIGKILL')) ?? []);
      await closeConsole?.();
      await server?.[Symbol.asyncDispose]();
      for (const { namespace } of lab?.hosts ?? [])
        rmSync(`/etc/netns/${namespace}`, { recursive: true, force: true });
      if (hadOwner === false) rmSync(OWNER, { recursive: true, force: true });
      await lab?.[Symbol.asyncDispose]();
      rmSync(folder, { recursive: true, force: true });
    });

    test('the load balancer and the firewall list all application hosts', async () => {
      const all = ['host-2', 'host-3', 'host-4'];
      await expect.poll(backends).toEqual(all);
      await expect.poll(admitted).toEqual(all);
      await expect.poll(voters).toEqual(all);
      await expect.poll(() => read('lists.txt').match(/^ok/gm)?.length).toBe(3);
    });

    test('an agent restart changes no list and loses no request', async () => {
      const files = (): string[] => ['haproxy.cfg', 'firewall.nft', 'lists.txt'].map(read);
      const names = async (): Promise<string[]> => {
        const dig = ['dig', '@127.0.0.1', '-p', '6766', '+short', 'app.group.opsbro'];
        const { output } = await run('ip', [...inside(lab.at(DATABASE)), ...dig]);
        return output.trim().split('\n').sort();
      };
      const before = files();
      const responses = await underLoad(async () => {
        await lab.at(2).kill('SIGTERM');
        await expect.poll(() => lab.at(DATABASE).view()).toMatchObject({ 'host-2': 'dead' });
        // Generators run every five seconds.
        await sleep(7_000);
        expect(files()).toEqual(before);
        expect(await names()).toEqual(APPS.map((port) => lab.at(port).address));
        await lab.at(2).start();
        await expect.poll(() => lab.at(DATABASE).view()).toMatchObject({ 'host-2': 'alive' });
        expect(files()).toEqual(before);
      });
      expect(Object.keys(responses).sort()).toEqual(['host-2', 'host-3', 'host-4']);
    });

    test('a node returns to service if a load balancer does not confirm its drain', async () => {
      await lab.at(BALANCER).run('compliance', 'pause');
      const { code, stdout } = await cli('retire-node', 'host-2');
      await lab.at(BALANCER).run('compliance', 'resume');
      expect(code).toBe(1);
      expect(stdout).toMatch(/host-0: generator site.haproxy is drifted/);
      expect(await server.admin().nodes.find({ nodeId: 'host-2' })).toMatchObject({
        admission: 'active',
        groups: ['app'],
      });
      await expect.poll(() => read('lists.txt')).toContain('ok host-2');
      await expect.poll(backends).toContain('host-2');
    });

    test('a serving voter is retired without a lost request', async () => {
      const responses = await underLoad(async () => {
        const { code, stdout, stderr } = await cli('retire-node', 'host-2', '--drain', '2s');
        expect(code, `${stdout}\n${stderr}`).toBe(0);
        expect(stdout).toContain('No longer a Raft voter');
        expect(stdout).toContain('site.password (global)');
        // What it reports as confirmed is already true.
        expect(backends()).toEqual(['host-3', 'host-4']);
        expect(await admitted()).toEqual(['host-3', 'host-4']);
        expect(read('lists.txt')).not.toContain('host-2');
        expect(await voters()).not.toContain('host-2');
      });
      expect(Object.keys(responses).sort()).toEqual(['host-2', 'host-3', 'host-4']);
      await expect.poll(async () => (await voters()).length).toBe(3);
    });

    test('a crashed host keeps its access until it is retired, which also removes its vote', async () => {
      await lab.at(3).kill('SIGKILL');
      await expect.poll(() => read('lists.txt')).toContain('node host-3 dead');
      expect(await admitted()).toEqual(['host-3', 'host-4']);
      expect(await voters()).toContain('host-3');
      const { isRetired, steps } = await server
        .admin()
        .nodes.retire({ nodeId: 'host-3', drainMs: 0 });
      expect(isRetired).toBe(true);
      expect(steps.map(({ step, status }) => `${step} ${status}`)).toEqual([
        'drain skipped',
        'revoke confirmed',
        'raft confirmed',
        'lists confirmed',
      ]);
      expect(await admitted()).toEqual(['host-4']);
      expect(read('lists.txt')).not.toContain('host-3');
      expect(await voters()).not.toContain('host-3');
    });

    test('the last serving member is not retired by accident', async () => {
      const { code, stderr } = await cli('retire-node', 'host-4');
      expect(code).toBe(1);
      expect(stderr).toContain('Service shop loses its last healthy member in the zone default.');
      expect(await server.admin().nodes.find({ nodeId: 'host-4' })).toMatchObject({
        admission: 'active',
        groups: ['app'],
      });
    });

    test('a removed voter that still runs leaves Raft, and is not reported dead', async () => {
      await expect.poll(voters).toEqual(['host-0', 'host-1', 'host-4']);
      const { id: nodeId } = await server.admin().nodes.find({ nodeId: 'host-1' });
      await server.admin().nodes.remove({ nodeId });
      await expect.poll(voters).toEqual(['host-0', 'host-4']);
      expect(Object.keys(await lab.at(BALANCER).view()).sort()).toEqual(['host-0', 'host-4']);
      const changes = async (): Promise<string[]> =>
        (await server.services.membership.history({ nodeId, limit: 50 })).map(
          ({ change }) => change,
        );
      await expect.poll(changes).toContain('left');
      expect(await changes()).not.toContain('died');
    });
  },
);
