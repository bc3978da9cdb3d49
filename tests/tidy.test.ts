import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix, sep } from 'node:path';
import { describe, expect, test } from 'vitest';

/** Allowed imports. Dependencies only point down, and anything unlisted is forbidden. */
const MAY_IMPORT: Record<string, readonly string[]> = {
  common: [],
  agent: ['common'],
  packs: ['common', 'agent/collectors', 'agent/alerting/handlers', 'agent/packs/define-handler'],
  server: ['common'],
  app: ['common', 'server'],
};

/** The only upward dependency: a tRPC client needs the type of its router. */
const MAY_IMPORT_TYPE: Record<string, string> = {
  'agent/uplink/connection.ts': 'server/ingest/agent-router',
};

/** A topic imports only from those before it. `.` stands for the root files, which wire them. */
const TOPIC_ORDER: Record<string, string> = {
  agent:
    'platform config collectors packs cluster uplink metrics monitoring compliance runtime patching alerting reporting preview replay api . cli',
  server:
    'db platform access fleet metrics monitoring compliance packs patching alerting monitors metric-rules status-page provisioning history ingest devices api . cli',
  common:
    'base expression metrics fleet monitoring compliance alerting packs patching admin protocol node',
};

/** Versions come from the package itself. */
const PACKAGE = 'package.json';

const sources = [...new Set(filesOfGit() ?? filesOfFolders())]
  .filter(isCode)
  .map((path) => ({ path, text: readFileSync(path, 'utf8') }));

function isCode(path: string): boolean {
  return /^(common|agent|packs|server|app)\/.*\.(tsx?|mjs)$/.test(path);
}

/** Excludes ignored files; `undefined` without git or a repository, as in a tarball. */
function filesOfGit(): string[] | undefined {
  const words = ['ls-files', '--cached', '--others', '--exclude-standard'];
  const { status, stdout } = spawnSync('git', words, { encoding: 'utf8' });
  // A tarball may be unpacked inside another repository that tracks none of its files.
  const paths = status === 0 ? stdout.split('\n').filter((path) => existsSync(path)) : [];
  return paths.length === 0 ? undefined : paths;
}

function filesOfFolders(): string[] {
  const isGenerated = (path: string) => path.startsWith('server/db/generated/');
  return Object.keys(MAY_IMPORT)
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
        (path) => `${folder}/${path.replaceAll(sep, '/')}`,
      ),
    )
    .filter((path) => !isGenerated(path));
}

interface Import {
  readonly isType: boolean;
  readonly target: string;
}

/** A file's project imports, as paths from the project root. */
function importsOf({ path, text }: { path: string; text: string }): Import[] {
  const found = text.matchAll(
    /^(?:import|export)\s+(type\s)?[^;]*?\sfrom\s+'(@\/|\.{1,2}\/)([^']+)'/gm,
  );
  const lazy = text.matchAll(/\bimport\('(@\/|\.{1,2}\/)([^']+)'\)/g);
  const resolve = (start: string, rest: string) =>
    start === '@/' ? rest : posix.join(path, '..', `${start}${rest}`);
  return [
    ...[...found].map(([, type, start = '', rest = '']) => ({
      isType: type !== undefined,
      target: resolve(start, rest),
    })),
    ...[...lazy].map(([, start = '', rest = '']) => ({
      isType: false,
      target: resolve(start, rest),
    })),
  ];
}

test('the source scan finds files and their imports', () => {
  expect(sources.length).toBeGreaterThan(100);
  const text = "import type { A } from '../b/c';\nimport {\n  B,\n} from '@/server/d';\n";
  expect(importsOf({ path: 'app/x/y.ts', text })).toEqual([
    { isType: true, target: 'app/b/c' },
    { isType: false, target: 'server/d' },
  ]);
});

test('without git the same files are found by walking the folders', () => {
  const walked = filesOfFolders().filter(isCode);
  expect(walked.length).toBeGreaterThan(100);
  expect(walked.sort()).toEqual(sources.map(({ path }) => path).sort());
});

/** Every import that breaks a rule, as `file -> target`. */
function violations(isForbidden: (path: string, imported: Import) => boolean, files = sources) {
  return files.flatMap((source) =>
    importsOf(source)
      .filter((imported) => isForbidden(source.path, imported))
      .map(({ target }) => `${source.path} -> ${target}`),
  );
}

/** The files whose code, without comments, matches. */
function matching(pattern: RegExp, files = sources): string[] {
  const codeOf = (text: string) => text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '');
  return files.filter(({ text }) => pattern.test(codeOf(text))).map(({ path }) => path);
}

test('top-level folders import only what they may', () => {
  const found = violations((path, { isType, target }) => {
    const home = path.split('/', 1)[0] ?? '';
    if (target === PACKAGE || (isType && target === MAY_IMPORT_TYPE[path])) return false;
    return ![home, ...(MAY_IMPORT[home] ?? [])].some((folder) =>
      `${target}/`.startsWith(`${folder}/`),
    );
  });
  expect(found).toEqual([]);
});

test('nothing uses URL.canParse, whose results are wrong on Node.js 20', () => {
  expect(matching(/URL\.canParse/)).toEqual([]);
});

function rankOf(path: string): number | undefined {
  const [tree = '', topic = '', file] = path.split('/');
  return TOPIC_ORDER[tree]?.split(' ').indexOf(file === undefined ? '.' : topic);
}

test('every folder of agent, server and common has a place in the import order', () => {
  expect(sources.map(({ path }) => path).filter((path) => rankOf(path) === -1)).toEqual([]);
});

test('topics import only from earlier topics', () => {
  const found = violations(
    (path, { target }) =>
      !/^agent\/(main|executable)\.ts$/.test(path) &&
      path.split('/')[0] === target.split('/')[0] &&
      (rankOf(target) ?? 0) > (rankOf(path) ?? 0),
  );
  // Procedures reach their services through the type of the tRPC context.
  expect(found).toEqual(['server/platform/trpc/context.ts -> server/api/services']);
});

test('client components import only types from the server, and nothing from Node', () => {
  const client = sources.filter(({ text }) => /^['"]use client['"]/.test(text));
  expect(client.length).toBeGreaterThan(100);
  expect(
    violations(
      (_, { isType, target }) => !isType && /^(server|common\/node)\//.test(target),
      client,
    ),
  ).toEqual([]);
  expect(matching(/from 'node:/, client)).toEqual([]);
});

test('zod is imported only in the form that the agent build can tree-shake', () => {
  const inAgent = sources.filter(({ path }) => /^(common|agent|packs)\//.test(path));
  const imports = inAgent.flatMap(({ path, text }) =>
    [...text.matchAll(/^import .* from 'zod.*$/gm)].map(([line]) => ({ path, line })),
  );
  expect(imports.length).toBeGreaterThan(50);
  const forms = ["import { z } from 'zod';", "import type { z } from 'zod';"];
  expect(imports.filter(({ line }) => !forms.includes(line))).toEqual([]);
});

test('the clock and randomness are injected everywhere but at the edges', () => {
  /** Sources of the real clock, timers and randomness, and program entry points. */
  const EDGES = new Set([
    'common/node/system-clock.ts',
    'common/node/system-random.ts',
    // Sets the real timers of the SNMP library from response times.
    'agent/monitoring/devices/snmp-session.ts',
    // Waits for file system changes by other processes.
    'common/node/socket-claim.ts',
    'server/main.ts',
    // Holds the text of a script that runs in the browser.
    'server/api/http/waiting-page.ts',
    // The browser clock: the current time, and when a page was paused or disconnected.
    'app/_lib/now.tsx',
    'app/_lib/live-store.ts',
    // Replaces a timer of the query library.
    'app/_lib/use-refetch.ts',
    // Supplies reconnect jitter and timeouts to the page's socket.
    'app/_lib/api-client.ts',
    'app/_lib/page-socket.ts',
    // The server clock for page rendering.
    'app/layout.tsx',
    // Animation frames and their remaining time budget.
    'app/_components/chart/use-queued-render.ts',
    // Error views show when they appeared, and no clock provider may be mounted by then.
    'app/_components/failure.tsx',
    'app/(dashboard)/_components/waiting-for-agent.tsx',
    'app/(dashboard)/_components/add-node/awaited-nodes.tsx',
    // Interaction timers: the copy confirmation and the key sequence timeout.
    'app/_components/ui/copy-button.tsx',
    'app/_components/ui/query-field.tsx',
    'app/(dashboard)/packs/editor/_components/delay.ts',
  ]);
  const REAL =
    /Date\.now|new Date\(\)|performance\.now|Math\.random|randomInt|getRandomValues|\bset(Timeout|Interval)\(/;
  expect(matching(REAL).sort()).toEqual([...EDGES].sort());
});

test('packs access processes, files and the network only through the host', () => {
  const packs = sources.filter(({ path }) => path.startsWith('packs/'));
  const direct =
    /from 'node:(child_process|fs|fs\/promises|http|https|dgram)'|\bcreateConnection\b.* from 'node:net'/;
  expect(matching(direct, packs)).toEqual([]);
});

describe('SQL', () => {
  // A restore works on a database that no server has opened.
  const server = sources.filter(({ path }) =>
    /^server\/(?!db\/|platform\/backups\/|cli\/|api\/(client|console)\/)/.test(path),
  );
  const WRITE = /(?:INSERT INTO|UPDATE|DELETE FROM) "(\w+)"/g;
  const outside = (allowed: RegExp) =>
    server.filter(({ path }) => !allowed.test(path) && !path.startsWith('server/metrics/storage/'));

  test('runs only in stores and query modules', () => {
    expect(matching(/\b(sql|database)\.query[<(]/, outside(/-(store|queries)\.ts$/))).toEqual([]);
  });

  test('writes only in stores', () => {
    expect(matching(new RegExp(WRITE.source), outside(/-store\.ts$/))).toEqual([]);
  });

  test('writes each table from the one topic that owns it', () => {
    const writers = new Map<string, Set<string | undefined>>();
    for (const { path, text } of server) {
      for (const [, table = ''] of text.matchAll(WRITE)) {
        writers.set(table, new Set(writers.get(table)).add(path.split('/')[1]));
      }
    }
    // Ingest owns the session and vitals of a node, devices its poll state, monitoring its checks.
    expect([...writers].filter(([, topics]) => topics.size > 1)).toEqual([
      ['Node', new Set(['devices', 'fleet', 'ingest', 'monitoring'])],
    ]);
  });
});
