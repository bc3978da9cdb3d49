import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { zoneKeyName } from '@/common/node/zone-key-id';
import { KEYS_MAX } from '@/common/protocol/zone-config';
import { ZoneKeys } from '@/server/fleet/zones/zone-keys';
import { openZoneSecret } from '@/server/fleet/zones/zone-secret';
import type { StoredKey } from '@/server/fleet/zones/zone-store';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-zone-keys-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('the newest keys are sent when there are more than an agent accepts', () => {
  const secret = openZoneSecret(directory);
  secret.makeIfMissing();
  const keys = Array.from({ length: KEYS_MAX + 2 }, (_, index): StoredKey => {
    const salt = new Uint8Array(16).fill(index);
    const id = zoneKeyName(secret.keyOf('lan', salt));
    const step = index === KEYS_MAX + 1 ? 'used' : 'leaving';
    return { zone: 'lan', id, salt, step, createdMs: index, stepMs: index };
  });
  const ring = new ZoneKeys(secret).ringOf(keys);
  expect(ring.map(({ bytes }) => zoneKeyName(bytes))).toEqual(keys.slice(2).map(({ id }) => id));
  expect(ring.at(-1)?.state).toBe('use');
});
