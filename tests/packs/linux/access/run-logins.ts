import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { LoginHost } from './login-host';
import type { LoginResult } from './try-logins';

export const LOGIN_PROGRAMS = [
  '/usr/sbin/sshd',
  '/usr/bin/ssh',
  '/usr/bin/sudo',
  '/usr/bin/setpriv',
  '/etc/pam.d/common-auth',
];

async function bundleLogins(outfile: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('./try-logins.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  });
}

/**
 * Takes each host's inventory, and tries its certain claims with the real sshd and sudo.
 * @param root another system whose programs to use. It needs Node.js as /usr/local/bin/node.
 */
export async function runLogins(
  hosts: readonly LoginHost[],
  root?: string,
): Promise<LoginResult[]> {
  const directory = mkdtempSync(join(root ? join(root, 'srv') : tmpdir(), 'logins-'));
  try {
    const program = join(directory, 'try-logins.mjs');
    await bundleLogins(program);
    const namespaces = [
      '--mount',
      '--net',
      '--uts',
      '--pid',
      '--fork',
      '--kill-child',
      '--mount-proc',
      ...(root ? [`--root=${root}`] : []),
    ];
    const command = root
      ? ['/usr/local/bin/node', program.slice(root.length)]
      : [process.execPath, program];
    const script = 'hostname web-1 && exec "$@"';
    const child = spawn('unshare', [...namespaces, 'sh', '-c', script, 'sh', ...command], {
      env: { NODE_ENV: 'test', PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C' },
    });
    child.stdin.end(JSON.stringify(hosts));
    const [output, errors, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'exit'),
    ]);
    if (code !== 0) throw new Error(`The logins could not be tried: ${errors}`);
    return output
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
