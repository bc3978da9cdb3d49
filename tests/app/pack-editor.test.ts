import { describe, expect, test, vi } from 'vitest';
import {
  type DraftFiles,
  isConflict,
  mergeDrafts,
  rebased,
  withChange,
} from '@/app/(dashboard)/packs/editor/_components/draft-files';
import { locate } from '@/app/(dashboard)/packs/editor/_components/draft-problems';
import { DraftSaver } from '@/app/(dashboard)/packs/editor/_components/draft-saver';
import { lintYaml } from '@/app/(dashboard)/packs/editor/_components/lint-yaml';
import {
  planNewFiles,
  withPastedPath,
} from '@/app/(dashboard)/packs/editor/_components/plan-new-files';
import { choicesOf, schemasAt } from '@/app/(dashboard)/packs/editor/_components/schema-lookup';
import { yamlPosition } from '@/app/(dashboard)/packs/editor/_components/yaml-position';
import type { EditorDraft } from '@/common/packs/editor-draft';
import { conflictLine } from '@/common/packs/edits/merge-texts';
import { packSchema } from '@/scripts/schemas/pack-schemas';

const path = 'shop/checks/a.yaml';
const deployedAs = (text: string) => new Map([[path, text]]);
const added = (name: string, text: string) => ({ path: `shop/${name}.md`, text, before: null });

describe('a draft', () => {
  const edited = { path, text: 'A\nb\nc\n', before: 'a\nb\nc\n' };

  test('forgets a file that is changed back', () => {
    expect(withChange([edited], { path, text: 'a\nb\nc\n' }, deployedAs('a\nb\nc\n'))).toEqual([]);
  });

  test('stays in conflict with a later deployment while it is edited further', () => {
    const deployed = deployedAs('a\nb\nC\n');
    const files = withChange([edited], { path, text: 'AA\nb\nc\n' }, deployed);
    expect(files.map((file) => isConflict(file, deployed))).toEqual([true]);
  });

  test('conflicts with a deletion, and with a new file of the same name', () => {
    expect(isConflict(edited, new Map())).toBe(true);
    expect(isConflict({ ...edited, before: null }, deployedAs(''))).toBe(true);
  });

  test('keeps both changes in a merge, and marks those to the same line', () => {
    expect(rebased([edited], edited, deployedAs('a\nb\nC\n'), 'merge')).toEqual([
      { path, text: 'A\nb\nC\n', before: 'a\nb\nC\n' },
    ]);
    const [marked] = rebased([edited], edited, deployedAs('x\nb\nc\n'), 'merge');
    expect(conflictLine(marked?.text ?? '')).toBe(1);
  });

  test('keeps text that one tab wrote and another discarded', () => {
    const [base, written] = [added('a', '1'), added('a', '12')];
    expect(mergeDrafts([base], [], [written])).toEqual([written]);
    expect(mergeDrafts([base], [base], [])).toEqual([]);
  });
});

describe('saving', () => {
  function createServer() {
    const server = {
      stored: { scope: 'global', version: 0, files: [] } as EditorDraft,
      failure: '' as '' | 'request' | 'response',
      get: async () => server.stored,
      async save(draft: EditorDraft) {
        if (server.failure === 'request') throw new Error('No response');
        if (draft.version !== server.stored.version) return { version: null };
        server.stored = { ...draft, version: draft.version + 1 };
        if (server.failure === 'response') throw new Error('No response');
        return { version: server.stored.version };
      },
      wait: () => new Promise<void>((resolve) => setImmediate(resolve)),
    };
    return server;
  }
  const write = (saver: DraftSaver, files: DraftFiles) => saver.change(() => files);
  const saved = (saver: DraftSaver) =>
    vi.waitFor(() => expect(saver.state.get()).toMatchObject({ isSaved: true, error: '' }));

  test('reports a failure and retries until the server is back', async () => {
    const server = createServer();
    const saver = new DraftSaver(server.stored, server);
    server.failure = 'request';
    write(saver, [added('a', '1')]);
    await vi.waitFor(() =>
      expect(saver.state.get()).toMatchObject({ isSaved: false, error: 'No response' }),
    );
    server.failure = '';
    await saved(saver);
    expect(server.stored.files).toEqual([added('a', '1')]);
  });

  test('does not mistake its own save, whose response was lost, for another tab', async () => {
    const server = createServer();
    const saver = new DraftSaver(server.stored, server);
    server.failure = 'response';
    write(saver, [added('a', '1')]);
    server.failure = '';
    write(saver, [added('a', '12')]);
    await saved(saver);
    expect(server.stored.files).toEqual([added('a', '12')]);
  });

  test('keeps the files of two tabs', async () => {
    const server = createServer();
    const [one, other] = [
      new DraftSaver(server.stored, server),
      new DraftSaver(server.stored, server),
    ];
    write(one, [added('a', '1')]);
    write(other, [added('b', '2')]);
    await Promise.all([saved(one), saved(other)]);
    expect(server.stored.files).toEqual([added('b', '2'), added('a', '1')]);
  });
});

describe('completion', () => {
  test.each([
    ['summary: A\ncrit', [], 'key', 'crit'],
    ['mode: en', ['mode'], 'value', 'en'],
    ['rules:\n  - ', ['rules', '-'], 'key', ''],
    ['rules:\n- name: a\n  # note\n\n  fi', ['rules', '-'], 'key', 'fi'],
    [
      'rules:\n  - user:\n      name: a\n  - sysctl:\n      k',
      ['rules', '-', 'sysctl'],
      'key',
      'k',
    ],
    ['rules:\n  - user: { name: "a, {b", sh', ['rules', '-', 'user'], 'key', 'sh'],
    ['port: { type: i', ['port', 'type'], 'value', 'i'],
    ['rules:\n  - user:\n      name: a\nmo', [], 'key', 'mo'],
  ])('at the end of %j is at %j', (text, keys, is, typed) => {
    expect(yamlPosition(text)).toEqual({ keys, is, typed });
  });

  test('offers the values of an enumeration', () => {
    expect(choicesOf(schemasAt(packSchema('generator'), ['mode']))).toEqual(['audit', 'enforce']);
    expect(choicesOf(schemasAt(packSchema('parameters'), ['port', 'type']))).toContain('int');
  });
});

describe('errors', () => {
  test('name every unknown key at its line', () => {
    const text = 'sumary: A\nrules:\n  - file-rights: { flie: /a }\n  - servcie: {}\n';
    expect(lintYaml(text, packSchema('compliance'))).toMatchObject([
      { line: 1, message: 'Unknown key sumary. Did you mean summary?' },
      { line: 3, column: 20, message: 'Unknown key flie. Did you mean file?' },
      { line: 4, message: 'Unknown key servcie. Did you mean service?' },
    ]);
  });

  test("spare the original's format and the values of a mapping parameter", () => {
    expect(lintYaml('check:\n  script: a\n', packSchema('check'))).toEqual([]);
    expect(lintYaml('sites: { web: 80 }\n', packSchema('parameters'))).toEqual([]);
  });

  test.each([
    ['a: 1\nsummary: Disk: full\n', 2, /in quotes/],
    ['a: 1\nif: {{a}} > 1\n', 2, /in quotes/],
    ['a:\n\tb: 1\n', 2, /spaces instead of tabs/],
  ])('explain the syntax error in %j', (text, line, message) => {
    expect(lintYaml(text, undefined)).toMatchObject([
      { line, message: expect.stringMatching(message) },
    ]);
  });

  test.each([
    [`${path}:3:1: if: column 4: oops`, { path, line: 3, message: 'if: column 4: oops' }],
    [`${path}: oops`, { path, line: 1, message: 'oops' }],
    [
      'generators/templates/a.tpl: line 2, column 5: oops',
      { path: 'shop/generators/templates/a.tpl', line: 2, column: 5, message: 'oops' },
    ],
    ['Upgrade db-1.', { path: '', message: 'Upgrade db-1.' }],
  ])('are located: %s', (text, expected) => {
    expect(locate(text, 'error', ['shop/generators/templates/a.tpl'])).toMatchObject(expected);
  });
});

describe('a new file', () => {
  const input = { kind: 'check', pack: 'shop', name: 'a' } as const;

  test('brings the manifest of a new pack, and only of a new one', () => {
    expect(planNewFiles(input, new Set())).toMatchObject({
      files: [{ path }, { path: 'shop/pack.yaml' }],
    });
    expect(planNewFiles(input, new Set(['shop/pack.yml']))).toMatchObject({ files: [{ path }] });
  });

  test('never replaces a file', () => {
    expect(planNewFiles(input, new Set([path]))).toMatchObject({ field: 'name' });
    const template = new Set(['shop/generators/templates/a.tpl']);
    expect(planNewFiles({ ...input, kind: 'generator' }, template)).toMatchObject({
      field: 'name',
    });
  });

  test('may be named by a path from the manual', () => {
    expect(withPastedPath({ kind: 'empty', pack: 'custom', name: `packs/${path}` })).toMatchObject({
      pack: 'shop',
      name: 'checks/a.yaml',
    });
  });
});
