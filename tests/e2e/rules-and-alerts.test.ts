// Covers: app/(dashboard)/alerts, app/(dashboard)/alerts/channels, server/alerting/incidents
// Covers: server/alerting/silences
// Covers: app/(dashboard)/compliance, server/compliance
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openPgliteSession } from '@/server/db/transfer/pglite-session';
import { allowedByOwner } from '../support/allowed-by-owner';
import { navigate, overflowPx, seriousFaults } from './support/browser';
import { consoleApi } from './support/console-api';
import { ada } from './support/dashboard';
import { createAdmin } from './support/first-admin';
import { type Launched, launch } from './support/launched';
import { currentSite, setUpSite } from './support/site';
import { closeWindows, goTo, phone, revisit, until } from './support/visitor';

const IS_ROOT = process.getuid?.() === 0;

let launched: Launched;
let browser: Browser;
let session: string;
let nodeId: string;
let folder: string;
let restarted: Launched | undefined;

setUpSite(launch, async (server) => {
  const pack = join(server.data, 'agent/packs/local/own');
  mkdirSync(join(pack, 'compliance'), { recursive: true });
  writeFileSync(join(pack, 'pack.yaml'), 'name: own\nversion: 1.0.0\nsummary: Ours\n');
  // Content is hidden unless its directory is world-readable.
  folder = mkdtempSync(join(tmpdir(), 'opsbro-greeting-'));
  chmodSync(folder, 0o755);
  writeFileSync(join(folder, 'greeting'), 'good bye\n');
  const rule = `  name: greeting\n  file-line: {file: ${folder}/greeting, line: hello}\n`;
  // The agent never remediates an audit-only rule on its own, so only the UI changes the file.
  const text = `summary: The greeting.\nmode: audit\nrule:\n${rule}`;
  writeFileSync(join(pack, 'compliance/greeting.yaml'), text);
  return { ...(await createAdmin(server)), restart };
});

beforeAll(() => {
  ({ launched, browser, session, nodeId } = currentSite());
});

afterAll(async () => {
  await restarted?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Opens the rule page with the remediation preview. */
async function previewFix() {
  const { page, faults } = await goTo({ browser, launched, session }, '/compliance');
  // Rules of a new file run for the first time within a minute.
  const path = await page.getByRole('link', { name: 'greeting' }).first().getAttribute('href');
  await navigate(page, `${launched.url}${path}`);
  await page.getByText('Changes before this result').click();
  await page.getByRole('button', { name: 'Preview fix' }).click();
  return { page, faults, dialog: page.getByRole('dialog', { name: /^Fix/ }) };
}

test('a remediation is previewed as a diff, with the commands that apply or allow it', async () => {
  const { page, faults, dialog } = await previewFix();
  await dialog.getByText('+hello').waitFor();
  await dialog
    .getByText(`sudo opsbro agent allow --rule-type file-line --rule-path ${folder}/greeting`)
    .waitFor();
  await dialog.getByText(/sha256sum -c/).waitFor();
  expect(await dialog.getByRole('button', { name: 'Fix now' }).count()).toBe(0);
  expect(await seriousFaults(page)).toEqual([]);
  await page.setViewportSize(phone);
  expect(await overflowPx(page)).toBeLessThanOrEqual(0);
  expect(faults).toEqual([]);
  expect(readFileSync(join(folder, 'greeting'), 'utf8')).toBe('good bye\n');
});

test('pausing the fleet in the UI shows the user, the reason and node confirmations', async () => {
  const { page, faults } = await goTo({ browser, launched, session }, '/compliance');
  await page.getByRole('button', { name: 'Pause all changes' }).click();
  await page.getByLabel('Reason').fill('a bad push');
  await page.getByRole('button', { name: 'Pause the fleet' }).click();
  const notice = page.getByRole('region', { name: 'Changes paused' });
  await notice.getByText('1 of 1 node confirmed').waitFor();
  expect(await notice.textContent()).toMatch(/By Ada.*a bad push.*enforce permission/);
  expect(await seriousFaults(page)).toEqual([]);
  await consoleApi(launched).compliance.resume.mutate();
  await notice.waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});

/** Between margins of 14 mm, at 96 pixels an inch. */
const A4 = { width: 687, height: 1_016 };

const VIEWS = ['rules', 'matrix'];

test.each(VIEWS)(
  'Compliance (%s) prints on white A4 without clipping or controls',
  async (view) => {
    const look = { viewport: A4, colorScheme: 'dark' } as const;
    const path = `/compliance?view=${view}`;
    const { page } = await revisit({ browser, launched, session }, path, look);
    await page
      .getByRole('table', { name: view === 'rules' ? 'Rules to review' : 'Rule results by node' })
      .waitFor();
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
    expect(await page.locator('main details:not([open])').count()).toBe(0);
    await page.emulateMedia({ media: 'print' });
    for (const role of ['navigation', 'button', 'banner'] as const) {
      expect(await page.getByRole(role).filter({ visible: true }).count()).toBe(0);
    }
    expect(await overflowPx(page)).toBeLessThanOrEqual(0);
    const cut = await page
      .locator('main *')
      .evaluateAll((elements) =>
        elements
          .filter(
            ({ clientWidth, scrollWidth }) => clientWidth > 1 && scrollWidth > clientWidth + 1,
          )
          .map(({ textContent }) => textContent),
      );
    expect(cut).toEqual([]);
    const ink = await page.evaluate(() => getComputedStyle(document.body).color);
    expect(ink).toBe('rgb(21, 24, 30)');
    const pdf = await page.pdf({ format: 'A4' });
    expect(pdf.toString('latin1')).toMatch(/MediaBox \[0 0 59[45][.\d]* 84[12]/);
  },
);

/** Ages the last authentication by an hour and adds the permission that an admin grants. */
async function anHourLater(data: string): Promise<void> {
  const database = await openPgliteSession(join(data, 'server/pg'));
  await database.script(`UPDATE "Session" SET "provenAt" = now() - interval '1 hour';
    UPDATE "User" SET grants = '{enforce}'`);
  await database.close();
}

/** The last alert test and the remediation test share this restart. */
async function restart(): Promise<void> {
  await closeWindows(browser);
  await launched.stop();
  await anHourLater(launched.data);
  const through = IS_ROOT ? allowedByOwner(`enforce: [file-line]\nfiles: [${folder}/]\n`) : [];
  restarted = await launch({ data: launched.data, port: new URL(launched.url).port, through });
}

describe('alerts', () => import('./parts/alerts'));

test.runIf(IS_ROOT)(
  'remediation runs from the UI once the host allows it and the user reauthenticates',
  async () => {
    const file = join(folder, 'greeting');
    if (restarted === undefined) await restart();
    // The preview needs the agent, which may not have connected yet.
    await until(
      () =>
        consoleApi(launched).compliance.plan.query({ nodeId, rules: 'own.greeting' }).catch(String),
      Array.isArray,
    );
    const { page, dialog } = await previewFix();
    await dialog.getByRole('button', { name: 'Fix now' }).click();
    const proof = page.getByRole('dialog', { name: 'Confirm your identity' });
    const password = proof.getByLabel('Password', { exact: true });
    await password.fill('not this one');
    await proof.getByRole('button', { name: 'Confirm' }).click();
    await proof.getByRole('alert').waitFor();
    expect(readFileSync(file, 'utf8')).toBe('good bye\n');
    await password.fill(ada.password);
    await proof.getByRole('button', { name: 'Confirm' }).click();
    await dialog.getByText('fixed').waitFor();
    expect(readFileSync(file, 'utf8')).toBe('good bye\nhello\n');
    await page.keyboard.press('Escape');
    await page.getByText('Applied changes').first().click();
    await page.getByRole('region', { name: 'History' }).getByText('+hello').waitFor();
  },
);
