import { expect, test } from 'vitest';
import { authoriseRules } from '@/server/packs/authorise-rules';
import { admin } from '../../support/test-server';

const HOUR = 3_600_000;
const user = { ...admin, grants: ['enforce'] as const };

/** Pushes a file an hour after the person signed in. */
function push(path: string, provenMs: number): () => void {
  const door = { kind: 'browser', sessionId: 'one', provenMs } as const;
  return () =>
    authoriseRules([{ path }], { user, source: door, address: '' }, HOUR, {
      ruled: new Set(['web']),
      action: 'deploy',
    });
}

test('pushing files that can change hosts requires recent authentication', () => {
  for (const path of [
    'linux/compliance/ssh.yaml',
    'web/generators/site.yaml',
    'web/parameters.yaml',
  ]) {
    expect(push(path, 0)).toThrow(/password/i);
    expect(push(path, HOUR - 1_000)).not.toThrow();
  }
  expect(push('linux/checks/ours.yaml', 0)).not.toThrow();
  expect(push('linux/parameters.yaml', 0)).not.toThrow();
});
