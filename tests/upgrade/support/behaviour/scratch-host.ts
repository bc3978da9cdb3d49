import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { SHORT_RUN_FLAGS } from '../../../support/short-run-flags';
import { type Program, type Untyped, untilReady } from '../processes';

export type Files = Readonly<Record<string, string>>;

const PROGRAMS =
  `apt-cache apt-get build exportfs groupadd haproxy ip modprobe mount nft reload sshd
  standby sysctl systemctl umount useradd usermod visudo`.split(/\s+/);

const DIRECTORIES = `dev etc/apt/sources.list.d etc/cron.d etc/haproxy etc/modprobe.d
  etc/modules-load.d etc/nginx/conf.d etc/nginx/sites-enabled etc/profile.d etc/sudoers.d
  etc/sysctl.d etc/systemd/system home host/agent host/bin nonexistent proc
  run/systemd/system srv/app tmp usr var/mail var/www/html`.split(/\s+/);

const ALLOWLIST = 'enforce: ["*"]\nfiles: [/]\nexec: ["*"]\n';

/** A small Debian host, with the files that the examples and tutorials expect. */
const FILES: Files = {
  'dev/null': '',
  'dev/urandom': '',
  'dev/zero': '',
  'etc/debian_version': '13.0\n',
  'etc/fstab': '',
  'etc/group': 'root:x:0:\nme:x:1000:\n',
  'etc/hosts': '127.0.0.1 localhost\n',
  'etc/login.defs': 'USERGROUPS_ENAB yes\n',
  // The oldest agents read only this name.
  'etc/opsbro/ceiling.yaml': ALLOWLIST,
  'etc/os-release': 'ID=debian\nVERSION_ID="13"\nVERSION_CODENAME=trixie\n',
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\nme:x:1000:1000::/home/me:/bin/sh\n',
  'etc/resolv.conf': 'nameserver 127.0.0.1\n',
  'etc/shop.conf': 'debug=true\n',
  'etc/skel/.profile': '# profile\n',
  'etc/ssh/sshd_config': 'UsePAM yes\n',
  'etc/sudoers': '@includedir /etc/sudoers.d\n',
  'home/me/.profile': '',
  'host/commands': '',
  'host/node': '',
  'run/cron.enable': '',
  'run/cron.start': '',
  'run/haproxy.start': '',
  'srv/tutorial/shop.conf': 'debug=true\n',
  'var/lib/dpkg/status': '',
};

/** What the test and the agent keep for themselves, and the backups of the account tools. */
const UNCOMPARED = /^\/(?:dev|host|proc|run|tmp|usr)(?:\/|$)|^\/etc\/(?:\.pwd\.lock|\w+-)$/;

/**
 * A root directory in which an agent runs with its own mounts, network and processes. It shares only
 * /usr and the agent's program with this machine, both read-only.
 */
export class ScratchHost implements AsyncDisposable {
  readonly #root = mkdtempSync(join(tmpdir(), 'opsbro-root-'));
  #agent: Program | undefined;

  constructor() {
    chmodSync(this.#root, 0o755);
    for (const path of DIRECTORIES) mkdirSync(this.at(path), { recursive: true, mode: 0o755 });
    for (const name of ['bin', 'sbin', 'lib', 'lib64']) symlinkSync(`usr/${name}`, this.at(name));
    for (const name of ['alternatives', 'ld.so.cache'])
      cpSync(`/etc/${name}`, this.at(`host/${name}`), { recursive: true, verbatimSymlinks: true });
    for (const name of ['alternatives', 'ld.so.cache'])
      symlinkSync(`/host/${name}`, this.at(`etc/${name}`));
    this.write(FILES);
    const program = readFileSync(join(import.meta.dirname, 'program.sh'));
    for (const name of PROGRAMS)
      writeFileSync(this.at(`host/bin/${name}`), program, { mode: 0o755 });
  }

  at(path: string): string {
    return join(this.#root, path);
  }

  write(files: Files, directory = ''): void {
    for (const [name, content] of Object.entries(files)) {
      const path = this.at(join(directory, name));
      mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
      writeFileSync(path, content, { mode: 0o644 });
    }
  }

  async start(installation: string, flags: readonly string[]): Promise<void> {
    const words = [
      ...['--mount', '--net', '--pid', '--fork', '--kill-child', '--propagation', 'private'],
      ...['sh', join(import.meta.dirname, 'enter-root.sh')],
      ...[this.#root, installation, realpathSync(process.execPath)],
      ...['/host/node', ...SHORT_RUN_FLAGS, '/host/agent/opsbro.mjs', 'agent', 'start'],
      ...['--data', '/host/data', '--packs', '/host/packs', ...flags],
    ];
    const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, NODE_ENV: 'production' } as const;
    const child = spawn('unshare', words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    const output = { stdout: '', stderr: '' };
    child.stderr.setEncoding('utf8').on('data', (more) => {
      output.stderr += more;
    });
    const exited = once(child, 'close').then(([code]) => code);
    // The end of unshare ends every process of the namespace.
    const stop = (): Promise<unknown> => {
      child.kill('SIGKILL');
      return exited;
    };
    this.#agent = { output, exited, stop };
    await untilReady(this.#agent, () => this.get('/v1/agent'));
  }

  async stop(): Promise<void> {
    await this.#agent?.stop();
  }

  async get(path: string): Promise<Untyped> {
    const socketPath = this.at('host/data/opsbro.sock');
    // The listener stays, because a killed agent also resets a connection after its response.
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ socketPath, path, agent: false }, resolve).on('error', reject).end(),
    );
    const reply = await text(response);
    if (response.statusCode !== 200) throw new Error(`HTTP ${response.statusCode}: ${reply}`);
    return JSON.parse(reply);
  }

  /** The programs that changed the host or validated a file, in order. */
  commands(): string[] {
    return readFileSync(this.at('host/commands'), 'utf8').split('\n').filter(Boolean);
  }

  /** Each path with its owner, mode and content. */
  files(directory = '/'): Record<string, string> {
    const found: Record<string, string> = {};
    for (const name of readdirSync(this.at(directory))) {
      const path = join(directory, name);
      if (UNCOMPARED.test(path)) continue;
      const stats = lstatSync(this.at(path));
      const rights = `${stats.uid}:${stats.gid} ${(stats.mode & 0o7777).toString(8)}`;
      if (stats.isSymbolicLink()) found[path] = `link to ${readlinkSync(this.at(path))}`;
      else if (stats.isFile()) found[path] = `${rights} ${readFileSync(this.at(path), 'utf8')}`;
      else Object.assign(found, { [path]: `${rights} directory` }, this.files(path));
    }
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.#root, { recursive: true });
  }
}
