import { execFileSync } from 'node:child_process';

/** For `globalSetup`: rebuilds stale output, so that build time does not count against a test. */
export default function setup(): void {
  execFileSync(process.execPath, ['scripts/build.mjs'], { stdio: 'inherit' });
}
