import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
let name: string;
const atSeconds = Math.floor(Date.now() / 60_000) * 60 - 300;

beforeAll(async () => {
  built = new AgentWithCli().build();
  const panels = [{ title: 'Orders', series: [{ metric: 'shop.orders' }] }];
  built.definition('dashboards', 'shop', JSON.stringify({ title: 'The shop', panels }));
  await built.start();
  await built.on('ts', 'put', 'shop.orders', '3', '--at', `${atSeconds}`);
  const put = await built.on(
    'ts',
    'put',
    'shop.orders',
    '7',
    '--at',
    `${atSeconds + 120}`,
    '--json',
  );
  name = JSON.parse(put.stdout).name;
});
afterAll(() => built.end());

test('submitted samples are listed, dumped and charted through a function', async () => {
  expect((await built.on('ts', 'list')).stdout).toContain(name);
  const [first, second] = [0, 120].map((later) =>
    new Date((atSeconds + later) * 1_000).toISOString(),
  );
  expect((await built.on('ts', 'dump', name)).stdout).toBe(`${first} 3\n${second} 7\n`);
  const drawn = await built.on('ts', 'render', `scale(${name}, 2)`, '--from', '-10min');
  expect(drawn.stdout).toMatch(/▁.*█.* 6 .* 10 .* 14 .* 14/);
  expect(await built.on('ts', 'render', 'none')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Metric none not found'),
  });
});

test('a pack dashboard is listed and rendered', async () => {
  const packs = ['--packs', built.packs];
  expect((await built.on('dashboards', 'list', ...packs)).stdout).toMatch(
    /test\.shop .*yes .*The shop/,
  );
  const { stdout } = await built.runProcess(
    ['dashboards', 'show', 'shop', '--from', '-10min', ...packs],
    { OPSBRO_DATA: built.data },
  );
  expect(stdout).toMatch(/The shop.*Orders.*█.* 7 .* 3 .* 7/s);
});
