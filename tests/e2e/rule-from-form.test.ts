// Covers: app/(dashboard)/compliance, server/packs/forms, agent/compliance, server/history
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { allowedByOwner } from '../support/allowed-by-owner';
import { consoleApi } from './support/console-api';
import { createAdmin } from './support/first-admin';
import { launch } from './support/launched';
import { currentSite, setUpSite } from './support/site';
import { faultsInEveryLook, goTo, open, until } from './support/visitor';

describe.runIf(process.getuid?.() === 0)('a rule from the form', () => {
  // Content is hidden unless its directory is world-readable.
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-rule-'));
  chmodSync(folder, 0o755);
  const [allowed, other] = [join(folder, 'shop.conf'), join(folder, 'other.conf')];
  for (const file of [allowed, other]) writeFileSync(file, 'debug=true\n');
  setUpSite(
    () => launch({ through: allowedByOwner(`enforce: [file-line]\nfiles: [${allowed}]\n`) }),
    createAdmin,
  );
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const reference = { rules: 'custom-rules.debug-mode-is-off', rule: 'Debug mode is off' };
  const rulePage = `/compliance/${reference.rules}/${encodeURIComponent(reference.rule)}`;
  const result = async () =>
    (await consoleApi(currentSite().launched).compliance.rule.query(reference)).members[0];

  test('is created by a first admin, and only audits', async () => {
    const { page, faults } = await goTo(currentSite(), '/compliance');
    const button = (name: string | RegExp) => page.getByRole('button', { name });
    await page.getByRole('link', { name: 'New rule' }).click();
    await open(button(/^Set a line in a file/), page.getByLabel('Rule name'));
    await page.getByLabel('Rule name').fill(reference.rule);
    await page.getByLabel('File', { exact: true }).fill('other.conf');
    await page.getByLabel('Line (optional)').fill('debug=false');
    await page.getByLabel('Match (optional)').fill('^debug=');
    await button('Grant it to my account').click();
    await page.getByRole('note').waitFor({ state: 'detached' });
    await button('Review').click();
    await page.getByText('expected an absolute path').waitFor();
    await page.getByLabel('File', { exact: true }).fill(other);
    await button('Review').click();
    await page.getByRole('list', { name: 'Change preview' }).getByText('+debug=false').waitFor();
    expect(await faultsInEveryLook(page)).toEqual([]);
    await button('Deploy').click();
    await button('Preview fix').waitFor();
    expect(await result()).toMatchObject({ state: 'drifted' });
    expect(readFileSync(other, 'utf8')).toBe('debug=true\n');
    expect(faults).toEqual([]);
  });

  test('shows the command for a host that does not allow it, and is edited', async () => {
    const { page, faults } = await goTo(currentSite(), rulePage);
    const dialog = page.getByRole('dialog');
    await open(page.getByRole('group', { name: 'Mode of all nodes' }).getByText('Enforce'), dialog);
    await dialog
      .getByText(`sudo opsbro agent allow --rule-type file-line --rule-path ${other}`)
      .waitFor();
    expect(await faultsInEveryLook(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await page.getByRole('link', { name: 'Edit', exact: true }).click();
    await page.getByLabel('File', { exact: true }).fill(allowed);
    await page.getByRole('button', { name: 'Review' }).click();
    await page.getByRole('button', { name: 'Deploy' }).click();
    await until(result, ({ differences }) =>
      differences.some(({ what }) => what.includes(allowed)),
    );
    expect(readFileSync(allowed, 'utf8')).toBe('debug=true\n');
    expect(faults).toEqual([]);
  });

  test('is enforced for a group', async () => {
    const { page, faults } = await goTo(currentSite(), rulePage);
    await page.getByRole('combobox', { name: 'Group' }).fill('linux');
    await page.keyboard.press('Tab');
    await page.getByRole('button', { name: 'Enforce on this group' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('+debug=false').waitFor();
    expect(await dialog.innerText()).not.toContain('not applied');
    await dialog.getByRole('button', { name: 'Deploy' }).click();
    await until(result, ({ state, mode }) => mode === 'enforce' && state !== 'drifted');
    expect(readFileSync(allowed, 'utf8')).toBe('debug=false\n');
    await page.getByRole('group', { name: 'Mode of linux' }).waitFor();
    expect(await faultsInEveryLook(page)).toEqual([]);
    expect(faults).toEqual([]);
  });

  test('is in the exported evidence', async () => {
    const { page, faults } = await goTo(currentSite(), '/compliance');
    await page.getByText('enforce on linux').waitFor();
    await page.getByRole('button', { name: 'Export evidence' }).click();
    await page.getByRole('dialog').getByLabel('Format').selectOption('csv');
    const saved = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download' }).click();
    const lines = readFileSync(await (await saved).path(), 'utf8').split('\n');
    expect(lines.filter((line) => line.includes(reference.rules))).toEqual([
      expect.stringMatching(/Debug mode is off.*,(?:compliant|fixed),/),
    ]);
    expect(faults).toEqual([]);
  });

  test('is deleted together with the line that it left', async () => {
    await consoleApi(currentSite().launched).rollouts.finish.mutate({ scope: 'global' });
    const { page, faults } = await goTo(currentSite(), rulePage);
    const dialog = page.getByRole('dialog');
    await open(page.getByRole('button', { name: 'Delete', exact: true }), dialog);
    await dialog.getByText(`the line “debug=false” in ${allowed}`).waitFor();
    await dialog.getByText(/^Removal rule:/).click();
    expect(await faultsInEveryLook(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Add the removal rule' }).click();
    await dialog.getByRole('list', { name: 'Change preview' }).getByText('-debug=false').waitFor();
    await dialog.getByRole('button', { name: 'Deploy' }).click();
    await page.waitForURL(/\/compliance$/);
    await until(
      async () => readFileSync(allowed, 'utf8'),
      (text) => text === '',
    );
    expect(faults).toEqual([]);
  });
});
