// Covers: agent/cli, server/cli, common/node/cli
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const home = mkdtempSync(join(tmpdir(), 'opsbro-completion-'));
const env = { PATH: `${home}:${process.env.PATH}`, HOME: home, TERM: 'vt100', OPSBRO_DATA: home };

/** Types a line and Tab into an interactive shell, and prints the completed line. */
const TERMINAL = String.raw`
zmodload zsh/zpty
zpty shell "$1"
zpty -w shell "$2; echo READY\$((1+1))"
zpty -r shell output '*READY2*'
zpty -w shell "$3"$'\t\001''echo BEGIN$((1+1)) '$'\005'' END$((1+1))'
zpty -r shell output '*END2*'
zpty -d shell
print -r -- "$output"`;

const run = (program: string, ...words: string[]): string =>
  execFileSync(program, words, { cwd: home, env, encoding: 'utf8', timeout: 20_000 });

function pressTab(shell: string, setUp: string, line: string): string | undefined {
  return /BEGIN2 (.*) END2/.exec(run('zsh', '-fc', TERMINAL, 'zsh', shell, setUp, line))?.[1];
}

const COMPINIT = 'bindkey -e; autoload compinit; compinit -u';
const COMPLETERS: Readonly<Record<string, (line: string) => string | undefined>> = {
  bash: (line) => pressTab('bash --norc', 'source opsbro.bash', line),
  zsh: (line) => pressTab('zsh -f', `${COMPINIT}; source ./_opsbro`, line),
  'zsh with fpath': (line) => pressTab('zsh -f', `fpath+=(~); ${COMPINIT} -d ~/dump`, line),
  fish(line) {
    const offered = run('fish', '-c', 'source opsbro.fish; complete -C $argv[1]', line);
    const words = offered.match(/^\S+/gm) ?? [];
    // Fish also offers fuzzy matches.
    return line.replace(
      /\S*$/,
      (last) => words.filter((word) => word.startsWith(last)).join('|') || last,
    );
  },
};

const hasShells = ['zsh', 'fish'].every((shell) => spawnSync(shell, ['--version']).status === 0);

beforeAll(() => {
  const wrapper = `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/agent/opsbro.mjs')}' "$@"\n`;
  writeFileSync(join(home, 'opsbro'), wrapper, { mode: 0o755 });
  writeFileSync(join(home, 'targets.csv'), '');
  const files = { bash: 'opsbro.bash', zsh: '_opsbro', fish: 'opsbro.fish' };
  for (const [shell, file] of Object.entries(files))
    writeFileSync(join(home, file), run('opsbro', 'completion', shell));
});
afterAll(() => rmSync(home, { recursive: true }));

describe.skipIf(!hasShells).each(Object.entries(COMPLETERS))('%s', (_, complete) => {
  // Tab adds the text in brackets.
  test.each([
    'ser[ver]',
    'nod[es]',
    'start --po[rt]',
    'server join-token cr[eate]',
    'server packs rollout ab[ort]',
    'server service-install --no-s[tart]',
    'packs pus[h]',
    'packs push . --rea[son]',
    'packs secrets li[st]',
    'packs delete shop --sc[ope]',
    'packs delete shop --scope global --rea[son]',
    'packs show memc[ached]',
    'patch pen[ding]',
    'monitors --j[son]',
    'monitors imp[ort]',
    'monitors import tar[gets.csv]',
    'agent join --join-file tar[gets.csv]',
    'agent join --join-file=tar[gets.csv]',
    'gossip members --state su[spect]',
    'gossip members --state=su[spect]',
    'completion fi[sh]',
    'help zone k[ey]',
    'members --j[son]',
    'memb[]',
    'execu[]',
    'gossip zo[]',
    'server service-r[]',
  ])('opsbro %s', (line) => {
    expect(complete(`opsbro ${line.replace(/\[.*/, '')}`)).toBe(
      `opsbro ${line.replace(/[[\]]/g, '')}`,
    );
  });
});
