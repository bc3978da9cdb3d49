import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { MONITOR_COMMANDS } from '@/server/cli/commands/monitors';
import { SECRET_COMMANDS } from '@/server/cli/commands/pack-secrets';
import { secretWarnings } from '@/server/cli/read-input';

afterEach(() => vi.restoreAllMocks());

/** What a command sends to the server for these bytes on standard input. */
async function sent(path: string, bytes: Buffer, given: object): Promise<unknown> {
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([bytes]) as never);
  const mutate = vi.fn(async (_: unknown) => ({ lines: [] }));
  const api = {
    packs: { setSecret: { mutate } },
    monitors: { setSecrets: { mutate }, import: { mutate }, get: { query: async () => ({}) } },
  };
  await [...MONITOR_COMMANDS, ...SECRET_COMMANDS]
    .find((command) => command.path === path)
    ?.run({
      options: { json: true },
      arguments: given,
      client: () => ({ api }),
      out: { json: () => undefined },
    } as never);
  return mutate.mock.calls[0]?.[0];
}

test.each([
  ['UTF-8', Buffer.from(' café \n')],
  ['a byte order mark', Buffer.from('\uFEFF café \r\n')],
  ['UTF-16', Buffer.from('\uFEFF café \r\n', 'utf16le')],
  ['big-endian UTF-16', Buffer.from('\uFEFF café ', 'utf16le').swap16()],
  ['Windows-1252', Buffer.from(' café \r\n', 'latin1')],
  ['blank lines', Buffer.from(' café \n\n  \n')],
  ['CR', Buffer.from(' café \r')],
])('standard input is read like a file: %s', async (_, bytes) => {
  expect(await sent('packs secrets set', bytes, {})).toMatchObject({ value: ' café ' });
  expect(await sent('monitors set-secret', bytes, { secret: 'A' })).toMatchObject({
    secrets: { A: ' café ' },
  });
  expect(await sent('monitors import', bytes, { file: '-' })).toMatchObject({
    text: expect.stringContaining('café'),
  });
});

test('a secret in an unknown encoding is not stored', async () => {
  await expect(sent('packs secrets set', Buffer.from('hush', 'utf16le'), {})).rejects.toThrow(
    'save it as UTF-8',
  );
});

test('only a space at the edge of a secret causes a warning', () => {
  const values = ['a ', ' a', 'A=1\t\r\nB=2', 'a b', 'A=1\r\n\r\nB=2'];
  expect(values.map((value) => secretWarnings(value).length)).toEqual([1, 1, 1, 0, 0]);
});

test('random keys are stored byte for byte, or almost never as text with a warning', async () => {
  const keys = Array.from({ length: 300 }, (_, seed) =>
    createHash('sha256').update(String(seed)).digest().subarray(0, 16),
  );
  const altered = [];
  for (const key of keys) {
    const stored = await sent('packs secrets set', key, {}).catch(() => undefined);
    if (stored?.encoding === 'base64') expect(stored.value).toBe(key.toString('base64'));
    else if (stored !== undefined) altered.push(key);
  }
  // These are also valid Western text.
  expect(altered.length / keys.length).toBeLessThan(0.01);
});

test.each(['pässwörd', 'äöü1', '50 € für’s Café', '±x'])(
  '%s in Windows-1252 is text',
  async (text) => {
    const bytes = Buffer.from(text.replace('€', '\x80').replace('’', '\x92'), 'latin1');
    expect(await sent('packs secrets set', bytes, {})).toEqual({ value: text });
  },
);
