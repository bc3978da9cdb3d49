import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Host } from '@/agent/collectors/host';
import { createSystemHost } from '@/agent/collectors/system-host';
import { systemClock } from '@/common/node/system-clock';
import { ReplacedCode } from '@/packs/linux/processes/replaced-code';
import { isStillStale, scanProcesses } from '@/packs/linux/processes/stale-processes';

const system = createSystemHost(systemClock);
const SITE = 'lib/python3.11/site-packages';
const HOUR_MS = 3_600_000;
/** Longer than the rounding of a start time. */
const GAP_MS = 60;
const FILES: Record<string, string> = {
  'srv/app.py': 'import os, web as w',
  'srv/plain.py': '"""Comes from other sources."""\nimport os',
  'srv/settings.py': 'APPS = ["web.admin"]',
  'srv/odd.py': 'import pipe, zero, huge, loop, web',
  'srv/named.py': 'driver = importlib.import_module(settings.driver)',
  'srv/prefixed.py': 'driver = __import__("db_" + name)',
  'srv/plugins.py': 'for one in entry_points(group="x"): one.load()',
  'srv/literal.py': 'importlib.import_module("os.path")',
  'srv/named.pl': 'eval "require $driver";',
  'srv/named.rb': 'require settings.adapter',
  'srv/named.js': 'const driver = require(settings.driver);',
  'srv/named.php': '<?php require_once $driver;',
  'srv/app.pl': 'use Web::Client;\n\n=pod\n\n use Other;\n\n=cut\n',
  'srv/app.rb': 'require "web/client"',
  'srv/bundled.rb': 'require "bundler/setup"',
  'srv/app.js': 'import web from "web";',
  'srv/app.php': '<?php use Web\\Client;',
  'opt/tool/run': '#!/usr/bin/python3\nimport os',
  'opt/tool/main.py': '',
  [`usr/${SITE}/web/__init__.py`]: 'from .client import get',
  [`usr/${SITE}/web/client.py`]: 'def get():\n    from wire.tls import connect',
  [`usr/${SITE}/wire/tls.py`]: '',
  [`usr/${SITE}/other.py`]: '',
  'usr/lib/python3.11/os.py': '',
  'srv/env/pyvenv.cfg': 'include-system-site-packages = false',
  [`srv/env/${SITE}/web.py`]: '',
  'usr/share/perl5/Web/Client.pm': 'require Wire;',
  'usr/share/perl5/Wire.pm': '',
  'usr/share/perl5/Other.pm': '',
  'usr/share/gems/gems/web-1.0/lib/web/client.rb': '',
  'usr/lib/ruby/3.1.0/bundler/setup.rb': '',
  'usr/share/nodejs/web/index.js': '',
  'usr/share/php/Web/Client.php': '',
};
const WIRE = `usr/${SITE}/wire/tls.py`;

describe('replaced interpreted code', { tags: ['linux'] }, () => {
  let root: string;
  let child: ChildProcess | undefined;

  /** As a package manager does it: a new file with an old mtime. */
  function install(path: string, text = FILES[path] ?? ''): void {
    const file = join(root, path);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(`${file}.new`, text);
    fs.utimesSync(`${file}.new`, 1, 1);
    fs.renameSync(`${file}.new`, file);
  }

  /** A real process that presents itself as `program`, with the scratch directory as its root. */
  async function start(program: string, command: string, proc: Record<string, string> = {}) {
    child = spawn('sleep', ['60']);
    await once(child, 'spawn');
    const own = `/proc/${child.pid}`;
    const texts = { cgroup: '0::/system.slice/app.service', mountinfo: '', ...proc };
    const shown = { ...texts, environ: 'A=b', cmdline: command.replaceAll(' ', '\0') };
    for (const [name, text] of Object.entries(shown)) install(`proc/${name}`, text);
    const at = (path: string) => {
      const name = path.slice(own.length + 1);
      if (path.startsWith(`${own}/root/`)) return join(root, name.slice('root'.length));
      return path.startsWith(own) && name in shown ? join(root, 'proc', name) : path;
    };
    const links = { exe: `/usr/bin/${program}`, cwd: '/srv', root: '/', 'fd/0': proc.open };
    const readers = ['readText', 'tryText', 'tryUntrustedText', 'stream', 'changedMs', 'mode'];
    const host: Host = {
      ...system,
      ...Object.fromEntries(readers.map((key) => [key, (path: string) => system[key](at(path))])),
      sizeBytes: (path) => system.sizeBytes(at(path)),
      list: (path) => (path === '/proc' ? [String(child?.pid)] : system.list(at(path))),
      readLink: (path) =>
        path === '/proc/self'
          ? '0'
          : (links[path.slice(own.length + 1)] ?? system.readLink(at(path))),
    };
    system.changedMs?.(own);
    await sleep(GAP_MS);
    return host;
  }

  async function scan(host: Host) {
    const { stale, unreadable } = await scanProcesses(host, new AbortController().signal);
    // Process 1 is not listed.
    expect(unreadable).toBe(1);
    return stale[0];
  }

  beforeEach(() => {
    root = fs.mkdtempSync(join(tmpdir(), 'opsbro-stale-'));
    for (const path of Object.keys(FILES)) install(path);
  });
  afterEach(() => {
    child?.kill();
    fs.rmSync(root, { recursive: true });
  });

  test.each([
    ['python3.11', 'python3 /opt/tool/run -c x', 'opt/tool/run', true],
    ['python3.11', 'python3 -W ignore app.py', WIRE, true],
    ['python3.11', 'python3 -um web.server', WIRE, true],
    ['python3.11', 'python3 /opt/tool/run app:application', WIRE, true],
    ['python3.11', 'python3 settings.py', WIRE, true],
    ['python3.11', 'python3 plain.py', 'usr/lib/python3.11/os.py', true],
    ['python3.11', '/srv/env/bin/python app.py', `srv/env/${SITE}/web.py`, true],
    ['python3.11', 'title', `usr/${SITE}/other.py`, true],
    ['perl', 'perl -w app.pl', 'usr/share/perl5/Wire.pm', true],
    ['ruby3.1', 'ruby app.rb', 'usr/share/gems/gems/web-1.0/lib/web/client.rb', true],
    ['ruby3.1', 'ruby bundled.rb', 'usr/share/gems/gems/web-1.0/lib/web/client.rb', true],
    ['node', 'node -r /opt/trace.js app.js', 'usr/share/nodejs/web/index.js', true],
    ['php8.2', 'php app.php', 'usr/share/php/Web/Client.php', true],
    ['python3.11', 'python3 named.py', WIRE, true],
    ['python3.11', 'python3 prefixed.py', WIRE, true],
    ['python3.11', 'python3 plugins.py', WIRE, true],
    ['perl', 'perl named.pl', 'usr/share/perl5/Other.pm', true],
    ['ruby3.1', 'ruby named.rb', 'usr/share/gems/gems/web-1.0/lib/web/client.rb', true],
    ['node', 'node named.js', 'usr/share/nodejs/web/index.js', true],
    ['php8.2', 'php named.php', 'usr/share/php/Web/Client.php', true],
    ['php-fpm8.2', 'php-fpm: pool www', 'usr/share/php/Web/Client.php', true],
    ['python3.11', 'python3 literal.py', WIRE, false],
    ['python3.11', 'python3 app.py', `usr/${SITE}/other.py`, false],
    ['python3.11', 'python3 plain.py', `usr/${SITE}/other.py`, false],
    ['python3.11', 'python3 app.py', `usr/${SITE}/web/__pycache__/client.pyc`, false],
    ['python3.11', 'python3 app.py', 'srv/app.py', false],
    ['python3.11', '/srv/env/bin/python app.py', WIRE, false],
    ['python3.11', 'python3 ../opt/elsewhere.py', 'usr/share/perl5/Wire.pm', false],
    ['perl', 'perl app.pl', 'usr/share/perl5/Other.pm', false],
  ])('%s as "%s" is stale after an update of %s: %s', async (program, command, path, isStale) => {
    const host = await start(program, command);
    expect(await scan(host)).toBeUndefined();
    install(path);
    expect((await scan(host))?.file).toBe(isStale ? `/${path}` : undefined);
  });

  test('every library counts if imports on a network mount cannot be read', async () => {
    const mountinfo = '30 1 0:40 / /shared rw - nfs4 files:/shared rw\n';
    const host = await start('python3.11', 'python3 plain.py --pythonpath=/shared', { mountinfo });
    expect(await scan(host)).toBeUndefined();
    install(WIRE);
    expect((await scan(host))?.file).toBe(`/${WIRE}`);
  });

  test.each([
    ['usr/share/java/closed.jar', true],
    ['usr/share/java/notes.txt', false],
    ['opt/other/closed.jar', false],
  ])(
    'a Java archive that is not open is stale after an update of %s: %s',
    async (path, isStale) => {
      install(path);
      const host = await start('java', 'java App', { open: '/usr/share/java/main.jar' });
      expect(await scan(host)).toBeUndefined();
      install(path);
      expect((await scan(host))?.file).toBe(isStale ? `/${path}` : undefined);
    },
  );

  /** Inspects one process with several command lines in one scan. */
  async function sharedScan(host: Host, scripts: readonly string[]) {
    const code = new ReplacedCode(host, new AbortController().signal);
    const files: (string | undefined)[] = [];
    for (const script of scripts) {
      install('proc/cmdline', `python3\0${script}`);
      files.push((await code.find(String(child?.pid), undefined))?.file);
    }
    return files;
  }

  test.each([
    WIRE,
    `usr/${SITE}/other.py`,
    `usr/${SITE}/web/client.py`,
    'usr/lib/python3.11/os.py',
  ])('services that share libraries get their own result after an update of %s', async (path) => {
    const host = await start('python3.11', 'python3');
    install(path);
    const scripts = ['app.py', 'plain.py', 'settings.py', 'named.py', 'plugins.py', 'odd.py'];
    const alone: unknown[] = [];
    for (const script of scripts) alone.push(...(await sharedScan(host, [script])));
    expect(alone).toContain(`/${path}`);
    expect(await sharedScan(host, scripts)).toEqual(alone);
    expect(await sharedScan(host, scripts.toReversed())).toEqual(alone.toReversed());
  });

  test.each([
    ['a computed import', 'importlib.import_module(name)', ''],
    ['a network mount', '', `30 1 0:40 / /usr/${SITE}/web/client.py rw - nfs4 files:/web rw\n`],
  ])('%s in a shared library counts for each service', async (_, text, mountinfo) => {
    install(`usr/${SITE}/web/client.py`, text);
    const host = await start('python3.11', 'python3', { mountinfo });
    install(WIRE);
    expect(await sharedScan(host, ['app.py', 'settings.py'])).toEqual([`/${WIRE}`, `/${WIRE}`]);
  });

  test('a scan reads a library once, unless the process ended meanwhile', async () => {
    const host = await start('python3.11', 'python3');
    install(WIRE);
    let [reads, hasEnded, endsAt] = [0, false, 0];
    const counting: Host = {
      ...host,
      tryUntrustedText(path) {
        if (path.endsWith('/web/client.py') && ++reads === endsAt) hasEnded = true;
        return hasEnded ? undefined : host.tryUntrustedText?.(path);
      },
      readLink: (path) => (hasEnded ? undefined : host.readLink(path)),
    };
    await sharedScan(counting, ['app.py', 'settings.py', 'odd.py']);
    expect(reads).toBe(1);

    endsAt = 2;
    install('proc/cmdline', 'python3\0app.py');
    const code = new ReplacedCode(counting, new AbortController().signal);
    expect(await code.find(String(child?.pid), undefined)).toBeUndefined();
    hasEnded = false;
    expect(await code.find(String(child?.pid), undefined)).toMatchObject({ file: `/${WIRE}` });
  });

  test('a library is only a guess unless it is imported by name', async () => {
    install(`usr/${SITE}/web/plugins.py`, '__import__(name)');
    const host = await start('python3.11', 'python3 app.py');
    install(`usr/${SITE}/other.py`);
    expect(await scan(host)).toMatchObject({ file: `/usr/${SITE}/other.py`, isGuess: true });
    install(WIRE);
    install(`usr/${SITE}/other.py`);
    expect(await scan(host)).toMatchObject({ file: `/${WIRE}`, isGuess: undefined });
  });

  test('a removed script is reported', async () => {
    const host = await start('python3.11', 'python3 /opt/tool/main.py');
    fs.rmSync(join(root, 'opt/tool'), { recursive: true });
    expect((await scan(host))?.file).toBe('/opt/tool/main.py');
  });

  test('an application server counts only if it embeds the interpreter', async () => {
    const maps = '7f1c-7f1d r-xp 0 fe:00 1 /usr/lib/libpython3.11.so.1.0\n';
    const host = await start('apache2', 'apache2 -k start', { maps });
    install(WIRE);
    expect((await scan(host))?.file).toBe(`/${WIRE}`);
    install('proc/maps');
    expect(await scan(host)).toBeUndefined();
  });

  test.each([
    ['/usr/share/java/log.jar (deleted)', '/usr/share/java/log.jar'],
    ['/opt/app/app.war;65f1a2b3 (deleted)', '/opt/app/app.war'],
    ['/usr/share/java/log.jar', undefined],
    ['/opt/tomcat/temp/cache1.jar (deleted)', undefined],
    ['/opt/app/app.log (deleted)', undefined],
  ])('Java with %s open reports %s', async (open, expected) => {
    expect((await scan(await start('java', 'java Main', { open })))?.file).toBe(expected);
  });

  test('the finding ends with the process, and its successor is current', async () => {
    const host = await start('python3.11', 'python3 app.py');
    install(WIRE);
    const found = Object(await scan(host));
    expect(await isStillStale(host, found)).toBe(true);
    child?.kill();
    await once(Object(child), 'exit');
    expect(await isStillStale(host, found)).toBe(false);
    expect(await scan(await start('python3.11', 'python3 app.py'))).toBeUndefined();
  });

  test.each([HOUR_MS, -HOUR_MS])('a clock step of %d ms changes no result', async (stepMs) => {
    const host: Host = {
      ...(await start('python3.11', 'python3 app.py')),
      wallMs: () => system.wallMs() + stepMs,
    };
    const { tryText } = host;
    host.tryText = (path) => (path === '/proc/stat' ? undefined : tryText(path));
    expect(await scan(host)).toBeUndefined();
    install(WIRE);
    expect((await scan(host))?.file).toBe(`/${WIRE}`);
  });

  test('FIFOs, devices, huge files and link loops are skipped', async () => {
    const at = (name: string) => join(root, 'srv', name);
    execFileSync('mkfifo', [at('pipe.py')]);
    fs.symlinkSync('loop.py', at('loop.py'));
    fs.symlinkSync('/dev/zero', at('zero.py'));
    fs.writeFileSync(at('huge.py'), 'import other\n');
    fs.truncateSync(at('huge.py'), 2 ** 30);
    for (const path of [at('pipe.py'), at('zero.py'), at('huge.py'), '/proc/self/stat'])
      expect(system.tryUntrustedText?.(path)).toBeUndefined();
    const host = await start('python3.11', 'python3 odd.py');
    install(WIRE);
    expect((await scan(host))?.file).toBe(`/${WIRE}`);
  });

  test('a network mount is not entered, so every library counts', async () => {
    const mountinfo = '40 1 0:50 / /srv rw - nfs4 files:/srv rw';
    const host = await start('python3.11', 'python3 plain.py', { mountinfo });
    install(WIRE);
    expect((await scan(host))?.file).toBe(`/${WIRE}`);
  });
});
