/**
 * Runs the `sh` blocks of each tutorial in one shell, against the built agent. The lines of a `text`
 * block must appear in the output of the `sh` block before it. In such a line, `…` stands for text
 * that varies, such as a path. Five-digit numbers are ports, and are replaced with free ones.
 * `console` blocks are not run.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  constants,
  copyFileSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { hasErrno } from '@/common/node/atomic-file';
import { BuiltAgent } from '../agent/cli/built-agent';
import { freePort } from '../services/support/service-program';

const TUTORIALS = 'docs/tutorials';
/** Needs three hosts, so `tests/hosts/website.test.ts` covers it. */
const ON_HOSTS = 'configuration-automation.md';
const SEPARATOR = '--end-of-step--';
const PORT = /\b\d{5}\b/g;
const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;
const agent = new BuiltAgent();

interface Step {
  readonly commands: string;
  readonly expected: string[];
}

beforeAll(() => {
  agent.build();
  // `compliance check` always loads the built-in packs, which would query this host's services.
  const builtIn = join(agent.directory, 'built', 'packs');
  rmSync(builtIn, { recursive: true });
  // The agent recognises the directory by this manifest.
  cpSync('packs/system/pack.yaml', join(builtIn, 'system', 'pack.yaml'));
  chmodSync(agent.directory, 0o755);
  // Node.js may be installed where an unprivileged user cannot read it.
  copyFileSync(process.execPath, join(agent.directory, 'node'), constants.COPYFILE_FICLONE);
  const wrapper = `#!/bin/sh\nexec node '${agent.program}' "$@"\n`;
  writeFileSync(join(agent.directory, 'opsbro'), wrapper, { mode: 0o755 });
});
afterAll(() => agent.end());

describe.each(readdirSync(TUTORIALS).filter((name) => name !== ON_HOSTS))('%s', (name) => {
  test.runIf(isRoot)('works as root', () => follow(name));
  test('works as an unprivileged user', () => follow(name, isRoot ? NOBODY : undefined));
});

async function readSteps(name: string): Promise<Step[]> {
  const source = readFileSync(join(TUTORIALS, name), 'utf8');
  const ports = new Map<string, number>();
  for (const port of new Set(source.match(PORT))) ports.set(port, await freePort());
  const page = source.replace(PORT, (port) => String(ports.get(port)));
  const steps: Step[] = [];
  for (const [, language, body = ''] of page.matchAll(/^```(sh|text)\n([\s\S]*?)\n```$/gm)) {
    if (language === 'sh') steps.push({ commands: body, expected: [] });
    else steps.at(-1)?.expected.push(...body.split('\n'));
  }
  return steps;
}

async function follow(name: string, uid?: number): Promise<void> {
  const steps = await readSteps(name);
  expect(steps.flatMap(({ expected }) => expected)).not.toEqual([]);
  const home = mkdtempSync(join(agent.directory, 'u'));
  if (uid !== undefined) chownSync(home, uid, uid);
  const script = steps.map(({ commands }) => commands).join(`\necho ${SEPARATOR}\n`);
  const shell = spawn('bash', ['--norc', '-euxo', 'pipefail', '-c', script], {
    cwd: home,
    env: {
      PATH: `${agent.directory}:/usr/bin:/bin`,
      HOME: home,
      TMPDIR: home,
      NODE_ENV: 'production',
    },
    detached: true,
    uid,
    gid: uid,
  });
  onTestFinished(() => killGroup(shell.pid));
  const [stdout, stderr, [code]] = await Promise.all([
    text(shell.stdout),
    text(shell.stderr),
    once(shell, 'exit'),
  ]);
  expect(code, `${stdout}\n${stderr}`).toBe(0);
  const outputs = stdout.split(SEPARATOR);
  for (const [index, { commands, expected }] of steps.entries()) {
    for (const line of expected) {
      expect(outputs[index], `${commands}\n\n${stderr}`).toMatch(linePattern(line));
    }
  }
}

/** Matches the text literally, and anything on the same line in place of `…`. */
function linePattern(line: string): RegExp {
  return new RegExp(line.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('…', '.*'));
}

/** Stops the agents that a failed tutorial left running. */
function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch (error) {
    if (!hasErrno(error, 'ESRCH')) throw error;
  }
}
