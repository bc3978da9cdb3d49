import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import { createSystemHost } from '@/agent/collectors/system-host';
import { KILL_GRACE_MS } from '@/agent/platform/plugin-process';
import { systemClock } from '@/common/node/system-clock';
import programs from '@/packs/programs/collectors/programs';
import { packParameters } from '../../support/pack-parameters';
import { collectWith } from '../../support/recorded-host';

const machine = createSystemHost(systemClock);

async function collected(...texts: string[]) {
  const parameters = packParameters('programs', { programs: texts, timeout_s: 1 });
  const outcome = await collectWith(parameters, programs, machine);
  if (outcome.kind !== 'data') throw new Error(outcome.reason);
  const { samples, facts } = flatten('programs', programs.shape, outcome.data);
  const values = samples.map(({ series, value }) => [series.path, value] as const);
  return { values: Object.fromEntries(values), failed: Object(facts).failed };
}

test('values are grouped by program name', async () => {
  const { values, failed } = await collected(
    `queue=/bin/echo '{"length": 3}'`,
    'disk=/bin/echo "OK | used=5%"',
  );
  expect(values).toMatchObject({
    'programs.values.queue.length': 3,
    'programs.values.disk.used': 5,
    'programs.runs.queue.values': 1,
  });
  expect(failed).toEqual([]);
});

test('a failing program reports why and does not affect others', async () => {
  const { values, failed } = await collected(
    'gone=/nonexistent/program',
    'slow=/bin/sleep 30',
    'mute=/bin/ls /nonexistent',
    'bent=/bin/echo {"a":',
    'fine=/bin/echo a=1',
  );
  expect(values['programs.values.fine.a']).toBe(1);
  expect(failed).toEqual([
    expect.stringMatching(/^gone: .*ENOENT/),
    'slow: timed out after 1 s',
    expect.stringMatching(/^mute: exit code 2 and no metrics: .*No such file/),
    expect.stringMatching(/^bent: invalid JSON output: /),
  ]);
  await delay(KILL_GRACE_MS);
});

test('decimal commas, comma separators, TiB and quoted numbers are read', async () => {
  const { values } = await collected(
    'a=/bin/echo "OK | time=0,25s;;;0,0 users=20, disk=3MB, used=2TiB"',
    `b=/bin/echo '{"waiting":"12"}'`,
  );
  expect(values).toMatchObject({
    'programs.values.a.time': 0.25,
    'programs.values.a.users': 20,
    'programs.values.a.disk': 3e6,
    'programs.values.a.used': 2 ** 41,
    'programs.values.b.waiting': 12,
  });
});

test('lost values are reported', async () => {
  const { failed } = await collected(
    'a=/bin/echo in mails=5 out mails=9',
    `b=/bin/echo '${JSON.stringify(Array(250).fill(1))}'`,
  );
  expect(failed).toEqual([
    expect.stringContaining('a: "mails" overwrites'),
    'b: only the first 200 values are stored',
  ]);
});

test.each([
  ['/bin/queue', 'expected name=command'],
  ['queue=cat /x | wc -l', 'an unquoted | requires a shell'],
])('%s is rejected with a message', async (text, words) => {
  await expect(collected(text)).rejects.toThrow(words);
});

test.each([
  ['the output exceeds 64 KiB', "/usr/bin/printf 'a=1 %70000s' b=2"],
  [
    'b.0.0.0.0.0.0.0 is nested more than 8 levels deep',
    `/bin/echo '{"a":1,"b":[[[[[[[[2]]]]]]]]}'`,
  ],
])('lost values are reported: %s', async (problem, command) => {
  const parameters = packParameters('programs', { programs: [`p=${command}`] });
  expect(await collectWith(parameters, programs, machine)).toMatchObject({
    data: { runs: { p: { values: 1 } }, failed: [`p: ${problem}`] },
  });
});
