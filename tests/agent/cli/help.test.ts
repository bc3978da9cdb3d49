import { expect, test } from 'vitest';
import { loadCommands } from '@/agent/cli/command-list';
import { printGroup, printOverview } from '@/agent/cli/help';
import { parseCommand } from '@/agent/cli/parse-command';
import { outlineProgram } from '@/agent/cli/program-outline';
import { LAUNCHER_OUTLINE } from '@/agent/cli/run-launcher';
import { unknownCommand } from '@/agent/cli/unknown-command';
import { USAGE } from '@/scripts/lib/launch-options.mjs';
import { outlineServerCommands } from '@/server/cli/command-list';

const commands = (await loadCommands()).filter(
  ({ path, isHidden }) => path.includes(' ') && !isHidden,
);
const outlines = await outlineProgram(outlineServerCommands());

function help(topic: string): string[] {
  const lines: string[] = [];
  const out = { line: (text = '') => lines.push(text), paint: (_: string, text: string) => text };
  const group = outlines.find(({ path }) => path === topic);
  if (group === undefined) printOverview(out, outlines, topic === '--all' ? 'all' : 'main');
  else printGroup(out, outlines, group);
  return lines;
}

test('the overview and the next prompt fit an 80x24 terminal', () => {
  const lines = help('');
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test.each([...new Set(commands.map(({ path }) => path.replace(/ .*/, '')))])(
  'the %s page lists its commands and valid examples',
  (group) => {
    const lines = help(group);
    const own = commands.filter(({ path }) => path.startsWith(`${group} `));
    for (const { path } of own) expect(lines.join('\n')).toContain(`  ${path}`);
    const examples = lines.flatMap((line) => /^ {2}opsbro (.*)/.exec(line)?.[1] ?? []);
    expect(examples).not.toEqual([]);
    for (const example of examples) {
      const command = own.find(({ path }) => `${example} `.startsWith(`${path} `));
      const words = example.split(' ').slice(command?.path.split(' ').length);
      expect(command && parseCommand(command, words), example).toHaveProperty('options');
    }
  },
);

test('every command, group and option has a description', () => {
  const paths = outlines.map(({ path }) => path);
  expect(new Set(paths).size).toBe(paths.length);
  for (const { path, summary, options } of outlines) {
    expect(summary, path).toMatch(/^[A-Z].*\.$/);
    expect(paths, `the group of ${path}`).toContain(path.replace(/ \S+$/, ''));
    expect(
      options.filter((option) => option.help === ''),
      path,
    ).toEqual([]);
  }
});

test.each([
  ['', /^ {2}server +Manage the server/m],
  ['', /^ {2}nodes +List nodes/m],
  ['--all', /^ {2}keygen +Generate a zone key/m],
  ['packs', /^ {2}packs rollout abort +Abort the rollout/m],
  ['patch', /^ {2}patch runs +List patch runs/m],
  ['devices', /See also "opsbro server devices"/],
])('the page "%s" shows %s', (topic, line) => {
  expect(help(topic).join('\n')).toMatch(line);
});

test('no command is listed under two names', () => {
  const pages = [...help('--all'), ...help('gossip')].join('\n');
  expect(pages).not.toMatch(/^ {2}(join|leave|members|silence|executors|gossip zone) /m);
  expect(new Set(commands.map(({ run }) => run)).size).toBe(commands.length);
});

test('the outline of "start" has the options of the launcher', () => {
  const flags = LAUNCHER_OUTLINE.options.map(({ flag }) => flag);
  expect([...flags, '--help']).toEqual(USAGE.match(/--[a-z-]+/g));
});

test.each([
  ['backup', 'run "opsbro server backup"'],
  ['tokens create ci --days 3', 'run "opsbro server tokens create"'],
  ['users --help', 'run "opsbro server users"'],
  ['devices list', 'run "opsbro server devices list"'],
  ['packs set linux a=1', 'run "opsbro server packs set"'],
  ['packs psuh', 'Did you mean "opsbro packs push"?'],
  ['node', 'Did you mean "opsbro nodes"?'],
  ['membres', 'Did you mean "opsbro gossip members"?'],
  ['zone key improt', 'Did you mean "opsbro zone key import"?'],
  ['packs frobnicate', '"packs frobnicate". See "opsbro packs --help".'],
])('"opsbro %s" gets a hint', (line, hint) => {
  expect(unknownCommand(line.split(' '), outlines)).toContain(hint);
});
