// npm run screenshots: writes docs/images from the demo.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { openBrowser, openPage } from '../e2e/support/browser';
import { launch } from '../e2e/support/launched';

/** Long enough for charts to have a shape. */
const WARM_UP_MS = 180_000;

await using demo = await launch({
  options: ['--demo', '--agent', 'on', '--name', 'ops-1'],
  hasOwnData: true,
});
await using browser = await openBrowser();
const { url } = demo;
const { page } = await openPage(browser, url, { viewport: { width: 1280, height: 800 } });

async function post(path: string, data: object) {
  const response = await page.request.post(url + path, { data, headers: { origin: url } });
  if (!response.ok()) throw new Error(`${path}: ${await response.text()}`);
}

const mutate = (procedure: string, json: object) => post(`/api/trpc/${procedure}`, { json });

async function rows(procedure: string): Promise<{ id: string; check?: string }[]> {
  const response = await page.request.get(`${url}/api/trpc/${procedure}?input={"json":{}}`);
  return (await response.json()).result.data.json.rows;
}

async function capture(name: string, path: string, prepare?: () => Promise<void>) {
  await page.goto(url + path);
  await sleep(4_000);
  await prepare?.();
  // Explanations name files. Their directories differ with every checkout and run.
  await page.evaluate(
    (directories) => {
      const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
      for (let node = texts.nextNode(); node !== null; node = texts.nextNode()) {
        for (const directory of directories)
          node.nodeValue = String(node.nodeValue).replaceAll(directory, '…');
      }
    },
    [demo.data, process.cwd()],
  );
  await page.screenshot({ path: `docs/images/${name}.png`, animations: 'disabled' });
}

const account = { email: 'admin@example.org', password: randomUUID() };
await mutate('auth.setUp', { ...account, name: 'Admin', code: demo.setUpLink?.split('#')[1] });
await post('/api/auth/sign-in/email', account);
for (const [name, definition] of Object.entries({
  dashboard: { type: 'http', target: `${url}/healthz`, interval: '10s' },
  'agent-port': { type: 'tcp', target: new URL(url).host, interval: '10s' },
  'nightly-backup': { type: 'heartbeat', schedule: '30 3 * * *' },
})) {
  await mutate('monitors.save', { name, definition });
}
await sleep(WARM_UP_MS);

const alerts = await rows('alerts.list');
const alert = alerts.find(({ check }) => check === 'shop.availability');
await capture('incident', `/alerts/${alert?.id}`);
await capture('service', '/cluster/services/shop');
await capture('overview', '/');
await capture('node', '/nodes/ops-1');
await capture('check', '/checks/linux.memory');
await capture('monitors', '/monitors');
await capture('compliance', '/compliance');
await capture('topology', '/cluster');
await capture('channel', '/alerts/channels', async () => {
  await page
    .getByRole('button', { name: /(new|add).* channel/i })
    .first()
    .click();
  await page.getByLabel('Or paste a URL').fill('ntfy://ntfy.example.org/ops');
  await page.getByLabel('Name', { exact: true }).fill('ops');
});

await mutate('demo.trigger', { cause: 'deploy' });
await page.getByText('Release 1.5.0 was rolled back').waitFor();
await capture('rollback', '/deployments');

// Last, so that these channels appear in no other picture.
const pager = (name: string) =>
  `  - { name: ${name}, type: webhook, settings: { address: "${url}/healthz" } }`;
const text = `channels:
${['Pager A', 'Pager B', 'Ops chat'].map(pager).join('\n')}
routes:
  - name: Office hours
    hours: { weekdays: [MO, TU, WE, TH, FR], from: "08:00", until: "18:00", timezone: UTC }
    steps: [{ channels: Ops chat }]
  - name: On call
    steps:
      - { channels: [Pager A, Pager B], rota: { start: 2027-01-04 08:00, timezone: UTC } }
      - { after: 15m, channels: Ops chat }
`;
await mutate('provisioning.applyFiles', { files: [{ path: 'alerting.yaml', text }] });
await capture('routing', '/alerts/routing');
