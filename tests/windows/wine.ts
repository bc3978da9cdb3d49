import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A new Wine prefix with its own server process. */
export async function openWine() {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-wine-'));
  const prefix = join(directory, 'prefix');
  const env = {
    ...process.env,
    WINEPREFIX: prefix,
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
  };
  let calls = 0;

  /** Node under Wine cannot use Unix pipes, so the standard streams are files. */
  async function run(words: readonly string[], input = '') {
    const file = join(directory, `call-${calls++}`);
    writeFileSync(`${file}.in`, input);
    const [stdin, stdout] = [openSync(`${file}.in`, 'r'), openSync(file, 'a')];
    const [code] = await once(
      spawn('wine', words, { env, cwd: directory, stdio: [stdin, stdout, stdout] }),
      'exit',
    );
    for (const fd of [stdin, stdout]) closeSync(fd);
    return { code, output: readFileSync(file, 'utf8') };
  }

  await run(['winecfg', '-v', 'win10']);
  execFileSync('wineserver', ['--wait'], { env });
  execFileSync('wineserver', ['--persistent'], { env, stdio: 'ignore' });
  // Wine stops its services when the last ordinary program exits.
  const keeper = spawn('wine', ['cmd'], { env, stdio: ['pipe', 'ignore', 'ignore'] });
  return {
    run,
    /** A path below C:\. */
    path: (path: string) => join(prefix, 'drive_c', path),
    close() {
      keeper.kill();
      execFileSync('wineserver', ['--kill'], { env });
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
