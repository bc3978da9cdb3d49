import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { copyPrefix } from './built-packages';
import { exec, temporaryDirectory } from './commands';

export interface InstallOptions {
  /** A tarball or a git URL. */
  readonly source: string;
  readonly isGlobal?: boolean;
  /** Provides the prefix of a global installation of `source`, which is copied to save time. */
  readonly copyOf?: () => Promise<string>;
}

/** Root ignores file modes, so a test run by root switches to `nobody`. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** A read-only installation, run by an unprivileged user with an empty home directory. */
export class Installation {
  readonly #directory = temporaryDirectory();
  readonly prefix = join(this.#directory, 'install dir');
  readonly home = join(this.#directory, 'home');
  readonly #options: InstallOptions;
  #path = '';
  #launcher: ChildProcess | undefined;
  url = '';
  stderr = '';

  constructor(options: InstallOptions) {
    this.#options = options;
  }

  async install(): Promise<void> {
    const { isGlobal, copyOf } = this.#options;
    const bin = join(this.prefix, isGlobal ? 'bin' : 'node_modules/.bin');
    this.#path = [bin, await this.#nodeDirectory(), '/usr/bin', '/bin'].join(':');
    for (const directory of [this.prefix, this.home]) mkdirSync(directory);
    if (USER !== undefined) chownSync(this.home, USER.uid, USER.gid);
    if (copyOf) await copyPrefix(await copyOf(), this.prefix);
    else await this.#installWithNpm();
    await exec('chmod', ['-R', 'a-w', this.prefix]);
  }

  run(program: string, args: readonly string[], input = ''): Promise<string> {
    return exec(program, args, this.#spawnOptions(), input);
  }

  opsbro(...args: readonly string[]): Promise<string> {
    return this.run('opsbro', args);
  }

  /** Runs `opsbro start` and waits until it is ready. */
  async start(...flags: readonly string[]): Promise<void> {
    const launcher = spawn('opsbro', ['start', '--port', '0', ...flags], this.#spawnOptions());
    this.#launcher = launcher;
    launcher.stderr.on('data', (text) => {
      this.stderr += text;
    });
    this.url = await new Promise((resolve, reject) => {
      let stdout = '';
      launcher.stdout.on('data', (text) => {
        stdout += text;
        const url = /Dashboard +(\S+).*Ctrl-C/s.exec(stdout)?.[1];
        if (url !== undefined) resolve(url);
      });
      launcher.on('error', reject);
      launcher.on('close', () =>
        reject(new Error(`opsbro start exited:\n${stdout}${this.stderr}`)),
      );
    });
  }

  /** Sends SIGTERM and returns the exit code. */
  async stop(): Promise<number | null | undefined> {
    const launcher = this.#launcher;
    if (launcher?.kill('SIGTERM')) await once(launcher, 'close');
    return launcher?.exitCode;
  }

  async remove(): Promise<void> {
    await this.stop();
    await exec('chmod', ['-R', 'u+w', this.#directory]);
    rmSync(this.#directory, { recursive: true });
  }

  async #installWithNpm(): Promise<void> {
    const { source, isGlobal } = this.#options;
    if (!isGlobal) writeFileSync(join(this.prefix, 'package.json'), '{}');
    const target = isGlobal ? ['--global', '--prefix', this.prefix] : [];
    // A tarball must install without a registry and with an empty cache.
    const offline = source.startsWith('git+')
      ? ['--allow-git=all']
      : ['--offline', '--cache', join(this.#directory, 'cache')];
    await exec('npm', ['install', '--no-audit', ...target, ...offline, source], {
      cwd: this.prefix,
      env: { ...process.env, PATH: this.#path },
    });
  }

  /** Copies a Node.js that the user cannot run, such as one in root's home directory. */
  async #nodeDirectory(): Promise<string> {
    const node = process.execPath;
    if (spawnSync(node, ['--version'], { ...USER }).status === 0) return dirname(node);
    const copy = join(this.#directory, 'node');
    mkdirSync(copy);
    await exec('cp', ['-a', dirname(node), join(dirname(node), '../lib'), copy]);
    return join(copy, 'bin');
  }

  #spawnOptions() {
    const env = {
      PATH: this.#path,
      HOME: this.home,
      NODE_ENV: 'production' as const,
    };
    return { ...USER, cwd: this.home, env };
  }
}
