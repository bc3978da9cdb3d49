import type { Page } from 'playwright-core';

/** Transferred bytes including headers, by type: `Script`, `Stylesheet`, `Font`, `Document`. */
export type PageWeight = Readonly<Record<string, number>>;

/** Starts counting transferred bytes. Call the result once the page has loaded. */
export async function weighPage(page: Page): Promise<() => PageWeight> {
  const debug = await page.context().newCDPSession(page);
  const kinds = new Map<string, string>();
  const bytes: Record<string, number> = {};
  debug.on('Network.responseReceived', ({ requestId, type }) => kinds.set(requestId, type));
  debug.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    const kind = kinds.get(requestId) ?? 'Other';
    bytes[kind] = (bytes[kind] ?? 0) + encodedDataLength;
  });
  await debug.send('Network.enable');
  return () => bytes;
}
