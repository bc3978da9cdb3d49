import { get } from 'node:http';
import { VERSION } from '@/common/base/version';
import { sh, startHost, type TestHost } from './host';
import { type HostsServer, startHostsServer } from './hosts-server';
import { openNetwork } from './network';
import { WITHOUT_CPU_CHECKS } from './without-cpu-checks';

const SERVER_PORT = 21_791;
const CLIENTS = 4;
const scope = 'global';

/** Responds slowly, so that requests are in flight, and drops them when it is stopped. */
const APPLICATION = `const read = (name) => require('fs').readFileSync('/etc/shop-' + name, 'utf8').trim();
const text = [require('os').hostname(), read('release'), read('settings')].join(' ');
const status = text.includes('broken') ? 500 : 200;
require('http').createServer((_, response) => setTimeout(() => response.writeHead(status).end(text), 200)).listen(8080);
`;

const HAPROXY = `global
  stats socket /run/haproxy/admin.sock mode 660
defaults
  mode http
  retries 0
  timeout connect 5s
  timeout client 30s
  timeout server 30s
listen shop
  bind *:80
{% for member in service_members('store') %}
  server {{ member.name }} {{ member.address }}:{{ member.port }}
{% endfor %}
`;

const onMembers = { summary: 'Shop', if: "is_in_group('app')" };
const onBalancer = { summary: 'Shop', if: "is_in_group('lb')" };
const restart = 'systemctl restart shop';
const file = (path: string, content: string): object => ({
  file: path,
  content,
  permissions: '644',
});

const FILES: Record<string, object | string> = {
  'http/pack.yaml': { name: 'http', version: '1.0.0', summary: 'HTTP' },
  'http/parameter-overrides.yaml': {
    groups: { app: { targets: ['http://127.0.0.1:8080/ expect=200 timeout=5s'] } },
  },
  ...WITHOUT_CPU_CHECKS,
  'shop/pack.yaml': { name: 'shop', version: '1.0.0', summary: 'Shop' },
  'shop/roles/app.yaml': {
    summary: 'Shop',
    group: 'app',
    name: 'store',
    port: 8080,
    healthy_if: "{{checks.http.answers.state}} == 'ok'",
  },
  'shop/compliance/app.yaml': {
    ...onMembers,
    mode: 'enforce',
    after: ['generators.settings'],
    rules: [
      {
        name: 'Release',
        'file-content': file('/etc/shop-release', '{{parameters.release}}\n'),
        post_commands: [restart],
      },
      { name: 'Running', service: { service: 'shop', running: true } },
    ],
  },
  'shop/generators/settings.yaml': {
    ...onMembers,
    path: '/etc/shop-settings',
    template: 'settings.tpl',
    command: restart,
  },
  'shop/generators/templates/settings.tpl': '{{ parameters.settings }}\n',
  'shop/generators/haproxy.yaml': {
    ...onBalancer,
    path: '/etc/haproxy/haproxy.cfg',
    template: 'haproxy.tpl',
    command: 'systemctl reload haproxy',
  },
  'shop/generators/templates/haproxy.tpl': HAPROXY,
  'shop/generators/access.yaml': {
    ...onBalancer,
    path: '/etc/shop-access',
    template: 'access.tpl',
  },
  'shop/generators/templates/access.tpl':
    "{% for member in ok_nodes('app') %}{{ member.addr }}\n{% endfor %}",
};

interface Waves {
  readonly waves: string[];
  readonly holdMs: number;
}

/** A systemd service on two hosts, behind a generated HAProxy configuration on a third. */
export class Shop implements AsyncDisposable {
  readonly members: TestHost[] = [];
  /** What each failed request received. */
  readonly failures: string[] = [];
  balancer!: TestHost;
  server!: HostsServer;
  readonly #resources = new Set<AsyncDisposable>();
  #parameters = { release: '', settings: 'a' };
  #clients: Promise<void>[] = [];
  #isRequesting = false;

  async start(networkId: number, agentDirectory: string): Promise<void> {
    const network = this.#own(await openNetwork(networkId));
    this.server = this.#own(
      await startHostsServer(network.address, agentDirectory, SERVER_PORT, { version: VERSION }),
    );
    const { zones, enrolment } = this.server.admin();
    await zones.switchGossip({ name: 'default', isOn: true });
    for (const name of ['app-1', 'app-2']) {
      const host = this.#own(await startHost({ network, name }));
      this.members.push(host);
      await sh(
        host,
        `cat >/opt/shop.js <<'END'\n${APPLICATION}END
        printf '[Service]\\nExecStart=/usr/local/bin/node /opt/shop.js\\n' >/etc/systemd/system/shop.service
        touch /etc/shop-release /etc/shop-settings && systemctl daemon-reload`,
      );
    }
    this.balancer = this.#own(await startHost({ network, name: 'lb-1', kind: 'balancer' }));
    const install = async (host: TestHost): Promise<void> => {
      const groups = [host === this.balancer ? 'lb' : 'app'];
      const { oneLiner } = await enrolment.create({ groups, allow: ['remediation'] });
      await sh(host, oneLiner);
      await sh(host, 'opsbro gossip wait-members --group app --count 2 --timeout 300');
    };
    await Promise.all([...this.members, this.balancer].map(install));
  }

  /** @param more further files, by their path */
  async deploy(
    values: { release?: string; settings?: string },
    rollout?: Waves,
    more: Record<string, object | string> = {},
  ): Promise<void> {
    this.#parameters = { ...this.#parameters, ...values };
    const parameters = Object.entries(this.#parameters).map(([name, value]) => [
      name,
      { type: 'string', default: value, help: 'A value.' },
    ]);
    const files = { ...FILES, ...more, 'shop/parameters.yaml': Object.fromEntries(parameters) };
    const changes = Object.entries(files).map(([path, value]) => ({
      path,
      text: typeof value === 'string' ? value : JSON.stringify(value),
    }));
    const { packs } = this.server.admin();
    const { revision: base } = await packs.files({ scope });
    await packs.push({ scope, base, changes, reason: 'Release', ...(rollout && { rollout }) });
  }

  async lastRollout(): Promise<{ state: string; reason: string } | undefined> {
    return (await this.server.admin().rollouts.list({ scope }))[0];
  }

  /** The distinct responses to several requests. */
  async serving(): Promise<string[]> {
    const responses = await Promise.all(Array.from({ length: 8 }, () => this.#request()));
    return [...new Set(responses.map(({ text }) => text))].sort();
  }

  async backends(): Promise<string[]> {
    const names = await sh(
      this.balancer,
      `awk '$1 == "server" { print $2 }' /etc/haproxy/haproxy.cfg`,
    );
    return names.split('\n').sort();
  }

  /** Waits until HAProxy lists only one member, and returns the other. */
  async findDrained(): Promise<TestHost> {
    for (;;) {
      const names = await this.backends();
      const drained = this.members.find(({ name }) => !names.includes(name));
      if (drained !== undefined) return drained;
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
  }

  startRequests(): void {
    this.#isRequesting = true;
    this.#clients = Array.from({ length: CLIENTS }, async () => {
      while (this.#isRequesting) {
        const { status, text } = await this.#request();
        if (status !== 200) this.failures.push(`${status} ${text.slice(0, 60)}`);
      }
    });
  }

  async stopRequests(): Promise<void> {
    this.#isRequesting = false;
    await Promise.all(this.#clients);
  }

  async stopServer(): Promise<void> {
    this.#resources.delete(this.server);
    await this.server[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopRequests();
    for (const resource of [...this.#resources].toReversed()) await resource[Symbol.asyncDispose]();
  }

  #request(): Promise<{ status: number; text: string }> {
    return new Promise((resolve) => {
      const fail = ({ message }: Error): void => resolve({ status: 0, text: message });
      get({ host: this.balancer.address, agent: false }, (response) => {
        response.toArray().then((parts) => {
          resolve({ status: response.statusCode ?? 0, text: parts.join('') });
        }, fail);
      }).on('error', fail);
    });
  }

  #own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#resources.add(resource);
    return resource;
  }
}
