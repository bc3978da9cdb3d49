import { readFileSync } from 'node:fs';

/** Injected by the build. Unbundled source reads package.json instead. */
declare const OPSBRO_VERSION: string | undefined;

export const version: string =
  typeof OPSBRO_VERSION === 'string' ? OPSBRO_VERSION : versionOfCheckout();

function versionOfCheckout(): string {
  const manifest: { version: string } = JSON.parse(
    readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
  );
  return manifest.version;
}
