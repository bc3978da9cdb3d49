import { describe, expect, test } from 'vitest';
import { testFilesMatching } from '@/scripts/lib/test-files.mjs';
import { affectedTests } from '@/scripts/test-queue/affected-tests.mjs';
import { dependentsOf } from '@/scripts/test-queue/dependents.mjs';

describe('a file depends on the change', () => {
  test.each([
    "import { a } from '@/common/a';",
    "import {\n  type A,\n  a,\n} from '../common/a';",
    "import a, * as all from '../common/a.ts';",
    "import '../common/a';",
    "export { a } from '../common/a';",
    "const { a } = await import(\n  '@/common/a'\n);",
    "spawn(new URL('../common/a.ts', import.meta.url));",
    '// Covers: server, common\n',
  ])('with %j', (text) => {
    expect(dependentsOf(['common/a.ts'], new Map([['tests/t.ts', text]])).get('tests/t.ts')).toBe(
      1,
    );
  });

  test.each([
    "import type { A } from '@/common/a';",
    "import { a } from '@/common/ab';",
    "import { a } from './a';",
    '// Covers: comm, common/a\n',
  ])('but not with %j', (text) => {
    expect(dependentsOf(['common/a.ts'], new Map([['tests/t.ts', text]])).size).toBe(1);
  });
});

const project = {
  sources: new Map([
    ['common/a.ts', ''],
    ['server/b.ts', "import '@/common/a';"],
    ['quick-a', "import '@/common/a';"],
    ['quick-other', ''],
    ['near', "import '@/common/a';"],
    ['far', '// Covers: server'],
    ['unrelated', '// Covers: agent'],
  ]),
  quickFiles: ['quick-a', 'quick-other', 'tests/docs/links.test.ts'],
  otherFiles: ['far', 'near', 'unrelated'],
  timings: { near: { cpuSeconds: 90, seconds: 90 }, far: { cpuSeconds: 60, seconds: 60 } },
};
const select = (changed: string[], seconds: number) =>
  affectedTests({ ...project, changed }, { seconds, cores: 1 });

test('the nearest affected files are chosen, and those that do not fit are named', () => {
  const quick = ['quick-a', 'tests/docs/links.test.ts'];
  expect(select(['common/a.ts'], 150)).toEqual({
    quick,
    chosen: ['near', 'far'],
    omitted: [],
    runsPostgres: false,
  });
  expect(select(['common/a.ts'], 100)).toEqual({
    quick,
    chosen: ['near'],
    omitted: ['far'],
    runsPostgres: false,
  });
});

test('a changed test always runs', () => {
  expect(select(['far'], 1).chosen).toEqual(['far']);
});

test.each([
  'packs/linux/checks/memory.yaml',
  'packs/linux/collectors/memory.ts',
  'prisma/schema.prisma',
  'package-lock.json',
  'vitest.config.ts',
  'tests/support/seed.ts',
  'tests/fixtures/hosts/a/meminfo',
])('imports cannot show what %s affects, so the whole quick suite runs', (file) => {
  expect(select(['common/a.ts', file], 1).quick).toBe('all');
});

describe('the path table, without time for any other test', () => {
  const otherFiles = testFilesMatching(/^/);
  const selectReal = (file: string) =>
    affectedTests({ ...project, otherFiles, changed: [file] }, { seconds: 1, cores: 1 });

  test.each([
    ['prisma/migrations/99_new/migration.sql', /upgrade\/release-\d+-data/],
    ['prisma/schema.prisma', /upgrade\/release-\d+-data/],
    ['packs/redis/checks/available.yaml', /upgrade\/pack-surface/],
    ['docs/tutorials/monitoring.md', /docs\/tutorials/],
    ['agent/patching/host-turn.ts', /game-day\/patching/],
    ['common/alerting/engine/symptoms.ts', /game-day\/game-day/],
    ['app/globals.css', /every-page/],
    ['package-lock.json', /tarball/],
  ])('%s runs %s', (file, expected) => {
    expect(selectReal(file).chosen).toContainEqual(expect.stringMatching(expected));
  });

  test('a migration runs on PostgreSQL, and names the server tests that it omits', () => {
    expect(selectReal('prisma/migrations/99_new/migration.sql')).toMatchObject({
      runsPostgres: true,
      omitted: expect.arrayContaining(
        otherFiles.filter((file) => file.startsWith('tests/server/')),
      ),
    });
  });

  test('a changed dependency runs or names every test', () => {
    const { chosen, omitted } = selectReal('package-lock.json');
    expect([...chosen, ...omitted].sort()).toEqual(otherFiles.toSorted());
  });

  test('an unrelated file selects nothing', () => {
    expect(selectReal('SECURITY.md')).toMatchObject({
      chosen: [],
      omitted: [],
      runsPostgres: false,
    });
  });
});
