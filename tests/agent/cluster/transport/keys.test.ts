import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { BootEpoch } from '@/agent/cluster/transport/boot-epoch';
import {
  keyFilePath,
  parseKeyFile,
  readKeyFile,
  readKeyFiles,
  writeKeyFile,
} from '@/agent/cluster/transport/key-file';
import { type KeyEntry, Keyring } from '@/agent/cluster/transport/keyring';
import { makeZoneKeyText, parseZoneKeyText, zoneKeyOf } from '@/agent/cluster/transport/zone-key';
import { FakeClock } from '../../../support/fake-clock';
import { keyOf, ZONE } from './transport-rig';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-keys-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const entry = (letter: string, state: KeyEntry['state'], zone = ZONE): KeyEntry => ({
  zone,
  bytes: keyOf(letter),
  state,
});
const idOf = (letter: string) => zoneKeyOf(ZONE, keyOf(letter)).id;

describe('a key of a zone', () => {
  test('is 32 random bytes in base64', () => {
    const texts = new Set(Array.from({ length: 100 }, makeZoneKeyText));
    expect(texts.size).toBe(100);
    for (const text of texts) expect(parseZoneKeyText(text, 'here')).toHaveLength(32);
  });

  test('in the original 16-byte format is rejected with advice', () => {
    const text = Buffer.from('0123456789abcdef').toString('base64');
    expect(() => parseZoneKeyText(text, 'x.key')).toThrow(
      /x\.key .* 16-byte key from the original .* keygen/,
    );
  });

  test.each(['', 'no', '!'.repeat(44), Buffer.alloc(33).toString('base64')])(
    'rejects %j',
    (text) => {
      expect(() => parseZoneKeyText(text, 'x.key')).toThrow('x.key contains no valid zone key');
    },
  );
});

describe('a keyring', () => {
  test('encrypts with the first active key and decrypts with all unretired keys', () => {
    const ring = new Keyring([entry('a', 'accept'), entry('b', 'use'), entry('c', 'retired')]);
    expect(ring.used(ZONE)?.id).toBe(idOf('b'));
    expect(ring.accepted(idOf('a'))).toBeDefined();
    expect(ring.accepted(idOf('b'))).toBeDefined();
    expect(ring.accepted(idOf('c'))).toBeUndefined();
  });

  test('rejects a retired key even if another source marks it active', () => {
    const ring = new Keyring([entry('a', 'use'), entry('a', 'retired')]);
    expect(ring.used(ZONE)).toBeUndefined();
    expect(ring.accepted(idOf('a'))).toBeUndefined();
  });

  test('is replaced atomically while in use', () => {
    const ring = new Keyring([entry('a', 'use')]);
    let changes = 0;
    ring.onChange(() => changes++);
    ring.replace([entry('b', 'use'), entry('z', 'use', 'lyon')]);
    expect(changes).toBe(1);
    expect(ring.zones().sort()).toEqual(['lyon', ZONE]);
    expect(ring.accepted(idOf('a'))).toBeUndefined();
  });

  test('reports the zones in which it missed a rotation', () => {
    const ring = new Keyring([entry('a', 'use'), entry('z', 'use', 'lyon')]);
    const lyon = entry('z', 'use', 'lyon');
    expect(ring.replace([entry('a', 'use'), entry('b', 'accept'), lyon])).toEqual([]);
    expect(ring.replace([entry('b', 'use'), entry('a', 'accept'), lyon])).toEqual([]);
    expect(ring.replace([entry('b', 'use'), lyon])).toEqual([]);
    expect(ring.replace([entry('d', 'use'), lyon])).toEqual([ZONE]);
  });
});

describe('a zone key file', () => {
  test('round-trips and is owner-only', () => {
    const entries = [entry('a', 'use'), entry('b', 'accept'), entry('c', 'retired')];
    writeKeyFile(directory, ZONE, { entries, masterKey: keyOf('m') });
    expect(readKeyFile(directory, ZONE)).toEqual({ entries, masterKey: keyOf('m') });
    expect(statSync(keyFilePath(directory, ZONE)).mode & 0o777).toBe(0o600);
    expect([...readKeyFiles(directory).keys()]).toEqual([ZONE]);
  });

  test('may contain a bare key', () => {
    const text = Buffer.from(keyOf('a')).toString('base64');
    expect(parseKeyFile(`\n${text}\n`, ZONE, 'x').entries).toEqual([entry('a', 'use')]);
  });

  test('reports its invalid line', () => {
    const text = Buffer.from(keyOf('a')).toString('base64');
    expect(() => parseKeyFile(`# two\n${text}\nfoo ${text}\n`, ZONE, 'x.key')).toThrow(
      'x.key:3 is not a valid key file line',
    );
    expect(() => parseKeyFile('# nothing\n', ZONE, 'x.key')).toThrow(
      'x.key contains no valid zone key',
    );
  });

  test('is rejected if readable by others', () => {
    mkdirSync(join(directory, 'gossip'));
    const path = keyFilePath(directory, ZONE);
    writeFileSync(path, makeZoneKeyText());
    chmodSync(path, 0o644);
    expect(() => readKeyFiles(directory)).toThrow(`chmod 600 ${path}`);
  });

  test('is reported if missing, and a missing folder has no keys', () => {
    expect(() => readKeyFile(directory, ZONE)).toThrow('this agent has no key for that zone');
    expect(readKeyFiles(directory).size).toBe(0);
  });
});

describe('the epoch of a run', () => {
  test('is later than that of every run before, whatever the wall clock did', () => {
    const clock = new FakeClock();
    const epochs = [new BootEpoch(directory, clock).valueMs];
    clock.jumpWall(-3_600_000);
    epochs.push(new BootEpoch(directory, clock).valueMs);
    clock.jumpWall(7_200_000);
    epochs.push(new BootEpoch(directory, clock).valueMs);
    expect(epochs).toEqual([...new Set(epochs)].sort((a, b) => a - b));
    expect(epochs).toHaveLength(3);
  });

  test('is permanently raised above a conflicting epoch', () => {
    const clock = new FakeClock();
    const epoch = new BootEpoch(directory, clock);
    const { valueMs } = epoch;
    epoch.renew(valueMs);
    expect(epoch.valueMs).toBeGreaterThan(valueMs);
    epoch.renew(valueMs + 1e9);
    expect(new BootEpoch(directory, clock).valueMs).toBeGreaterThan(valueMs + 1e9);
  });

  test('falls back to the wall clock if its file is corrupt', () => {
    const clock = new FakeClock();
    mkdirSync(join(directory, 'gossip'));
    writeFileSync(join(directory, 'gossip', 'boot-epoch'), 'x');
    expect(new BootEpoch(directory, clock).valueMs).toBe(clock.wallMs());
  });
});
