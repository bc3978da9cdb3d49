// Covers: app/(dashboard)/cluster, server/fleet/membership
// Covers: app/(auth), app/(dashboard)/settings, server/access
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { OidcProvider } from '../server/access/auth/oidc-provider';
import { hydrated, load, openPage } from './support/browser';
import { consoleApi } from './support/console-api';
import { ada } from './support/dashboard';
import { createAdminSession } from './support/first-admin';
import { type Launched, launch } from './support/launched';
import { personApi } from './support/person-api';
import { seedCluster } from './support/seeded-cluster';
import { currentSite, setUpSite } from './support/site';
import { totpOf } from './support/totp';
import { goTo, open, revisit } from './support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let provider: OidcProvider;
const directory = mkdtempSync(join(tmpdir(), 'opsbro-e2e-'));

afterAll(async () => {
  await provider?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

async function start(): Promise<Launched> {
  provider = await OidcProvider.start();
  const secretFile = join(directory, 'secret');
  writeFileSync(secretFile, provider.clientSecret);
  const environment = {
    OPSBRO_OIDC_ISSUER: provider.issuer,
    OPSBRO_OIDC_CLIENT_ID: provider.clientId,
    OPSBRO_OIDC_CLIENT_SECRET_FILE: secretFile,
    OPSBRO_OIDC_NAME: provider.config.name,
  };
  const data = join(directory, 'data');
  await seedCluster(data, { nodes: 25, zones: ['paris', 'lyon'], dead: 1, silent: 2, isCut: true });
  return launch({ data, environment, options: ['--agent', 'off'] });
}

setUpSite(start, async (server) => ({ session: await createAdminSession(server), nodeId: '' }));

beforeAll(() => {
  ({ launched, browser, session } = currentSite());
});

// This part comes first, because the seeded nodes stay live for only ten minutes.
describe('topology', () => import('./parts/topology'));

const grace = {
  name: 'Grace Hopper',
  email: 'grace@example.org',
  password: 'nanoseconds of copper wire',
};

async function signIn(page: Page, email: string, password: string): Promise<void> {
  await hydrated(page);
  await page.getByLabel('Email').fill(email);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
}

describe('an invited user', () => {
  test('sets a password, enables 2FA, signs in with it and uses a token until it is revoked', async () => {
    const link = await invite(grace);
    const { page, faults } = await openPage(browser, launched.url);
    await load(page, link);
    await page.getByText(grace.email).waitFor();
    await page.getByLabel('Password', { exact: true }).fill(grace.password);
    await page.getByRole('button', { name: 'Create account' }).click();
    await page.getByRole('heading', { name: 'Overview' }).waitFor();

    const secret = await turnTwoStepOn(page);
    await page.getByRole('button', { name: grace.name }).click();
    await page.getByRole('menuitem', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    // A poll can fall between the end of the session and the navigation.
    expect(faults.splice(0).filter((fault) => !fault.includes('status of 401'))).toEqual([]);
    await signIn(page, grace.email, grace.password);
    await page.getByRole('heading', { name: 'Confirm your identity' }).waitFor();
    // Codes are single-use, so use the one after the code that enabled 2FA.
    await page.getByLabel('Authentication code').fill(totpOf(secret, Date.now() + 30_000));
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.getByRole('heading', { name: 'Overview' }).waitFor();

    const token = await makeToken(page);
    const ask = () =>
      fetch(`${launched.url}/api/trpc/nodes.overview`, {
        headers: { authorization: `Bearer ${token}` },
      });
    expect((await ask()).status).toBe(200);
    await page.getByRole('button', { name: /^Revoke token/ }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click();
    await page.getByText('Revoked', { exact: true }).waitFor();
    expect((await ask()).status).toBe(401);
    expect(faults).toEqual([]);
    await page.context().close();
  });
});

async function invite({ name, email }: { name: string; email: string }): Promise<string> {
  await personApi(launched.url, session)('account.reauthenticate', { password: ada.password });
  const { page } = await goTo({ browser, launched, session }, '/settings/users');
  await page.getByRole('button', { name: 'Invite' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name').fill(name);
  await dialog.getByLabel('Email').fill(email);
  await dialog.getByRole('button', { name: 'Create invitation link' }).click();
  const link = await dialog.locator('code', { hasText: '/invite#' }).innerText();
  return link;
}

/** @returns the TOTP secret in base 32 */
async function turnTwoStepOn(page: Page): Promise<string> {
  // The document may not be hydrated yet, and its router would then lose a navigation.
  await load(page, `${launched.url}/settings/account`);
  await page.getByRole('button', { name: 'Turn on' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Password', { exact: true }).fill(grace.password);
  await dialog.getByRole('button', { name: 'Continue' }).click();
  await dialog.getByText('No camera?').click();
  const secret = await dialog.locator('code').innerText();
  await dialog.getByLabel('Authentication code').fill(totpOf(secret, Date.now()));
  await dialog.getByRole('button', { name: 'Turn on' }).click();
  await dialog.getByRole('list', { name: 'Backup codes' }).waitFor();
  await dialog.getByLabel('I have saved these codes').check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await page.getByRole('button', { name: 'New backup codes' }).waitFor();
  return secret;
}

async function makeToken(page: Page): Promise<string> {
  await load(page, `${launched.url}/settings/tokens`);
  await page.getByRole('button', { name: 'New token' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name', { exact: true }).fill('nightly report');
  await dialog.getByLabel(/^nodes:read/).check();
  await dialog.getByRole('button', { name: 'Create token' }).click();
  const token = await dialog.locator('code', { hasText: /^opsk_/ }).innerText();
  await dialog.getByRole('button', { name: 'I have saved the token' }).click();
  return token;
}

describe('a token for a pipeline', () => {
  test('is created with rules:deploy, a pack limit and approval, and refused another pack', async () => {
    const api = consoleApi(launched);
    const userId =
      (await api.users.list.query()).find(({ email }) => email === ada.email)?.id ?? '';
    await api.users.edit.mutate({ userId, role: 'admin', grants: ['enforce'], disabled: false });
    await personApi(launched.url, session)('account.reauthenticate', { password: ada.password });
    const { page, faults } = await revisit({ browser, launched, session }, '/settings/tokens');
    const dialog = page.getByRole('dialog');
    await open(page.getByRole('button', { name: 'New token' }), dialog);
    await dialog.getByLabel('Name', { exact: true }).fill('shop pipeline');
    await dialog.getByLabel('rules:deploy', { exact: true }).check();
    await dialog.getByLabel('Limit to packs').fill('shop, shop-db');
    await dialog.getByLabel('Require approval').check();
    await dialog.getByRole('button', { name: 'Create token' }).click();
    const token = await dialog.locator('code', { hasText: /^opsk_/ }).innerText();
    await dialog.getByRole('button', { name: 'I have saved the token' }).click();

    const row = page.getByRole('row', { name: /shop pipeline/ });
    for (const text of ['rules:deploy', 'Limited to packs: shop, shop-db', 'Approval required'])
      await row.getByText(text, { exact: true }).waitFor();
    const changes = [{ path: 'blog/pack.yaml', text: 'name: blog\n' }];
    const response = await fetch(`${launched.url}/api/trpc/packs.push`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ json: { scope: 'global', base: 0, changes, reason: 'Test' } }),
    });
    expect(await response.text()).toContain('is limited to the pack');
    expect(response.status).toBe(403);
    expect(faults).toEqual([]);
  });
});

describe('a session that is ended elsewhere', () => {
  test('redirects its open pages to sign-in', async () => {
    const { page: other } = await openPage(browser, launched.url);
    await other.goto(`${launched.url}/login`);
    await signIn(other, ada.email, ada.password);
    await other.getByRole('heading', { name: 'Overview' }).waitFor();
    const { page } = await goTo({ browser, launched, session }, '/settings/account');
    const startedMs = performance.now();
    await page.getByRole('button', { name: 'Revoke other sessions' }).click();
    await other.getByRole('heading', { name: 'Sign in' }).waitFor();
    console.info(`signed out after ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`);
    expect(new URL(other.url()).pathname).toBe('/login');
    await other.context().close();
  });

  test('keeps what was entered in a form until its user signs in again', async () => {
    const { page: other } = await openPage(browser, launched.url);
    await other.goto(`${launched.url}/login?next=/cluster/services`);
    await signIn(other, ada.email, ada.password);
    const name = other.getByLabel('Name', { exact: true });
    await open(other.getByRole('button', { name: 'New service' }), name);
    await name.fill('shop');
    const { page } = await revisit({ browser, launched, session }, '/settings/account');
    await page.getByRole('button', { name: 'Revoke other sessions' }).click();
    const notice = other.getByRole('dialog', { name: 'Your session has ended' });
    const opened = other.context().waitForEvent('page');
    await notice.getByRole('link', { name: 'Sign in' }).click();
    await signIn(await opened, ada.email, ada.password);
    await other.bringToFront();
    await notice.waitFor({ state: 'detached' });
    expect(await name.inputValue()).toBe('shop');
    await other.context().close();
  });
});

describe('single sign-on', () => {
  const press = (page: Page) =>
    page.getByRole('button', { name: `Sign in with ${provider.config.name}` }).click();

  test('signs in and returns to the requested page', async () => {
    const { page, faults } = await openPage(browser, launched.url);
    await load(page, `${launched.url}/settings/health`);
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    expect(provider.requests).toEqual([]);
    await press(page);
    await page.waitForURL(`${launched.url}/settings/health`);
    await page.getByRole('button', { name: ada.name }).waitFor();
    expect(provider.requests).toContain('/authorize');
    expect(faults.filter((fault) => !fault.includes(`${provider.issuer}/authorize`))).toEqual([]);
    await page.context().close();
  });

  test('does not ask a passwordless user for a password', async () => {
    const hedy = { name: 'Hedy Lamarr', email: 'hedy@example.org' };
    await consoleApi(launched).users.invite.mutate({ ...hedy, role: 'viewer' });
    const { person } = provider;
    provider.person = { ...person, ...hedy, sub: 'p-3' };
    const { page } = await openPage(browser, launched.url);
    await load(page, `${launched.url}/login?next=/settings/account`);
    await press(page);
    await page.getByText('Your account uses single sign-on and has no password').waitFor();
    provider.person = person;
    const data = { code: 'FORBIDDEN', httpStatus: 403, reason: 'prove-again' };
    const refusal = { message: 'Confirm your identity.', code: -32_003, data };
    await page.route('**/api/trpc/account.rename**', (route) =>
      route.fulfill({ status: 403, json: [{ error: { json: refusal } }] }),
    );
    await page.getByLabel('Name').fill('Hedy');
    await page.keyboard.press('Enter');
    const dialog = page.getByRole('dialog', { name: 'Confirm your identity' });
    await dialog.getByText('Your account has no password').waitFor();
    await dialog.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.context().close();
  });

  test('rejects a user without an account and shows why', async () => {
    const { person } = provider;
    provider.person = { ...person, sub: 'p-2', email: 'mallory@example.org' };
    const { page } = await openPage(browser, launched.url);
    await load(page, `${launched.url}/login`);
    await press(page);
    await page.waitForURL(/\/login\?error=/);
    await page.getByRole('alert').getByText('No account exists for that email address').waitFor();
    provider.person = person;
    await signIn(page, ada.email, ada.password);
    await page.getByRole('heading', { name: 'Overview' }).waitFor();
    await page.context().close();
  });
});

describe('the audit log', () => {
  test('shows actors and actions, filters on click and verifies its integrity', async () => {
    const { page } = await goTo({ browser, launched, session }, '/settings/audit');
    await page.getByText('signed in as').first().click();
    await page.waitForURL(/action=user\.sign-in/);
    await page.getByRole('button', { name: 'Verify log' }).click();
    await page.getByText(/^Hash chain intact: \d+ entries/).waitFor();
    await page.reload();
    await page.getByRole('button', { name: /Action user\.sign-in/ }).waitFor();
  });
});

describe('a wrong password', () => {
  test('shows the wait time after repeated attempts', async () => {
    const { page } = await openPage(browser, launched.url);
    await load(page, `${launched.url}/login`);
    const alert = page.locator('form [role=alert]');
    for (let tries = 0; tries < 14; tries += 1) {
      await signIn(page, 'nobody@example.org', 'wrong horse battery');
      await page.getByRole('button', { name: 'Sign in', exact: true }).waitFor();
      if (/many/i.test(await alert.innerText())) break;
    }
    expect(await alert.innerText()).toMatch(/(wait|again in)/i);
    await page.context().close();
  });
});
