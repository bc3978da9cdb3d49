import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { undoFile } from '@/server/packs/undo/undo-file';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';

const PARAMETERS = 'linux/parameters.yaml';

describe('a file', () => {
  const overrides = (...lines: string[]) =>
    `check_overrides:\n  type: strings\n  help: x\n  default:\n${lines.map((line) => `    - ${line}\n`).join('')}`;
  const undo = (
    path: string,
    before: string | null,
    after: string | null,
    current: string | null,
  ) => undoFile(path, { before, after, current });

  test('keeps later values and comments', () => {
    expect(undo(PARAMETERS, null, 'a: 1\n', 'a: 1\n# Why\nb: 2\n')).toEqual({
      text: '# Why\nb: 2\n',
    });
    expect(undo(PARAMETERS, 'a: 1.50\n', null, 'b: 2\n')).toEqual({ text: 'b: 2\na: 1.50\n' });
    expect(undo('a/checks/b.yaml', 'x: 1\ny: 1\n', 'x: 2\ny: 1\n', 'x: 2\ny: 3\n')).toEqual({
      text: 'x: 1\ny: 3\n',
    });
    expect(undo('a/b.md', '1\r\n\r\n2\r\n', '3\r\n\r\n2\r\n', '3\r\n\r\n4\r\n')).toEqual({
      text: '1\r\n\r\n4\r\n',
    });
  });

  test('is deleted with its last value', () => {
    expect(undo(PARAMETERS, 'b: 1\n', 'b: 1\na: 1\n', 'a: 1\n')).toEqual({ text: null });
  });

  test('keeps the other thresholds of the same override', () => {
    const result = undo(
      PARAMETERS,
      overrides('disks group=db w=80'),
      overrides('disks group=db w=90'),
      overrides('memory group=db w=1', 'linux.disks group=db w=90 c=99'),
    );
    expect(result).toEqual({
      text: expect.stringMatching(/memory group=db w=1\n.*disks group=db w=80 c=99\n$/),
    });
  });

  test.each([
    [PARAMETERS, 'a: 1\n', 'a: 2\n', 'a: 3\n', 'the value a'],
    [PARAMETERS, 'a: 1\n', 'a: 2\n', null, 'the value a'],
    [
      PARAMETERS,
      overrides('d group=db w=80'),
      overrides('d group=db w=90'),
      overrides('m w=1', 'd group=db w=95'),
      'the value w for group db',
    ],
    ['a/checks/b.yaml', null, 'x: 1\n', 'x: 2\n', 'the same lines'],
    ['a/checks/b.yaml', 'x: 1\n', 'x: 2\n', null, 'the same lines'],
    ['a/b.md', 'one\n', 'two\n', 'three\n', 'the same lines'],
  ])(
    'is refused if a later change touched the same part: %s',
    (...[path, before, after, current, conflict]) => {
      expect(undo(path, before, after, current)).toEqual({ conflict });
    },
  );
});

describe('a revision', () => {
  const scope = 'global';
  const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };
  const enforcer: User = { ...admin, grants: ['enforce'] };
  let server: TestServer;

  const files = async () =>
    Object.fromEntries(
      (await server.as(admin).packs.files({ scope })).files.map(({ path, text }) => [path, text]),
    );

  async function push(texts: Record<string, string | null>, by = operator): Promise<number> {
    const { revision: base } = await server.as(by).packs.files({ scope });
    const changes = Object.entries(texts).map(([path, text]) => ({ path, text }));
    return (await server.as(by).packs.push({ scope, base, changes, reason: 'A test' })).revision;
  }

  async function undo(revision: number, by = operator): Promise<void> {
    const { base, changes } = await server.as(by).packs.draftUndo({ scope, revision });
    await server.as(by).packs.push({ scope, base, changes: [...changes], reason: 'Undo' });
  }

  beforeAll(async () => {
    server = await startTestServer();
  });
  afterAll(() => server[Symbol.asyncDispose]());
  beforeEach(async () => {
    const paths = Object.keys(await files());
    if (paths.length > 0)
      await push(Object.fromEntries(paths.map((path) => [path, null])), enforcer);
  });

  test('is undone once, and later revisions stay', async () => {
    const first = await push({ [PARAMETERS]: 'memory_warning: 80\n' });
    await push({ [PARAMETERS]: 'memory_warning: 80\ncpu_warning: 70\n' });
    await undo(first);
    expect(await files()).toEqual({ [PARAMETERS]: 'cpu_warning: 70\n' });
    await expect(undo(first)).rejects.toThrow(/is already undone/);
    await expect(undo(9_999)).rejects.toThrow(/not found/);
  });

  test('is refused with the later revision and its author, until that is undone', async () => {
    const first = await push({ [PARAMETERS]: 'memory_warning: 80\n' });
    const second = await push({ [PARAMETERS]: 'memory_warning: 81\n' });
    await expect(undo(first)).rejects.toThrow(
      `the value memory_warning of ${PARAMETERS}. The file was last changed by Olga in revision ${second}.`,
    );
    await undo(second);
    await undo(first);
    expect(await files()).toEqual({});
  });

  test('leaves the manifest that later files need', async () => {
    const check = 'summary: A\ncritical_if: 1 > 2\n';
    const manifest = 'name: own\nversion: 1.0.0\nsummary: Own\n';
    const first = await push({ 'own/pack.yaml': manifest, 'own/checks/a.yaml': check });
    await push({ 'own/checks/b.yaml': check });
    await undo(first);
    expect(Object.keys(await files())).toEqual(['own/checks/b.yaml', 'own/pack.yaml']);
  });

  test('of rules needs the enforce permission, and is deployed in waves', async () => {
    const rules = 'summary: A\nrules:\n  - name: a\n    directory:\n      directory: /srv/a\n';
    const revision = await push({ 'linux/compliance/a.yaml': rules }, enforcer);
    expect(await server.as(operator).packs.draftUndo({ scope, revision })).toMatchObject({
      modifiesHosts: true,
    });
    await expect(undo(revision)).rejects.toThrow(/enforce/i);
    await undo(revision, enforcer);
    expect(await files()).toEqual({});
  });
});
