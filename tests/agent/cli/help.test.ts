import { expect, test } from 'vitest';
import { loadCommands } from '@/agent/cli/command-list';
import { printHelp } from '@/agent/cli/help';
import { parseCommand } from '@/agent/cli/parse-command';

const commands = (await loadCommands()).filter(({ path }) => path.includes(' '));

async function help(topic: string): Promise<string[]> {
  const lines: string[] = [];
  await printHelp({ line: (text = '') => lines.push(text), paint: (_, text) => text }, topic, true);
  return lines;
}

test('the overview and the next prompt fit an 80x24 terminal', async () => {
  const lines = await help('');
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test.each([...new Set(commands.map(({ path }) => path.replace(/ .*/, '')))])(
  'the %s page lists its commands and valid examples',
  async (group) => {
    const lines = await help(group);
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
