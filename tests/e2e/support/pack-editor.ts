import type { Locator, Page } from 'playwright-core';
import { until } from './visitor';

/** The open file, once CodeMirror has replaced the text area. */
export function editorOf(page: Page): Locator {
  return page.locator('.cm-content[aria-label=Content]');
}

/** Only for short files, since CodeMirror renders the visible lines. */
export async function editorText(page: Page): Promise<string> {
  await editorOf(page).waitFor();
  return (await editorOf(page).locator('.cm-line').allTextContents()).join('\n');
}

/** @returns the number of the new revision */
export async function deployDraft(page: Page, reason: string, waves = ''): Promise<number> {
  await page.getByLabel('Reason').fill(reason);
  await page.getByLabel('Gradual rollout').fill(waves);
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  const row = page
    .getByRole('region', { name: 'All deployments' })
    .getByRole('listitem')
    .filter({ hasText: reason });
  return Number.parseInt(await row.first().innerText(), 10);
}

/** Selects with the keyboard, because CodeMirror learns too late of the selection that `fill` sets. */
export async function replaceText(editor: Locator, text: string): Promise<void> {
  await editor.press('ControlOrMeta+a');
  await editor.page().keyboard.insertText(text);
}

/** Presses Tab and waits for the text, which is inserted later if the list is being refreshed. */
export async function acceptCompletion(editor: Locator, expected: string): Promise<void> {
  await editor.page().keyboard.press('Tab');
  await until(
    () => editor.innerText(),
    (text) => text.includes(expected),
  );
}

/**
 * Delays the node's paths, so that an open completion list stays outdated.
 * @returns a function that ends the delay
 */
export async function delayPaths(page: Page): Promise<() => void> {
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  await page.route(/lab\.complete/, async (route) => {
    await resumed;
    await route.continue();
  });
  return resume;
}
