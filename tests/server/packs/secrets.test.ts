import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { systemClock } from '@/common/node/system-clock';
import { hashOfText } from '@/common/node/text-hash';
import { openSecretsModule } from '@/server/access/secrets/secrets-module';
import { deleteNode } from '@/server/fleet/nodes/admission-store';
import { addRevision, findRevision, findTexts, saveTexts } from '@/server/packs/revision-store';
import { encryptRevisions } from '@/server/packs/secrets/encrypt-revisions';
import { revealText } from '@/server/packs/secrets/file-secrets';
import { revealNodeSecrets } from '@/server/packs/secrets/node-secrets';
import { assignSecrets } from '@/server/packs/secrets/secret-assignment';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

const FILE = 'redis/parameters.yaml';
const OVERRIDES = 'redis/parameter-overrides.yaml';
const NODE = 'a'.repeat(26);
const key = { pack: 'redis', name: 'password' };

let server: TestServer;
let tools: Awaited<ReturnType<typeof openSecretsModule>>;
beforeAll(async () => {
  server = await startTestServer();
  tools = await openSecretsModule({ ...server, clock: systemClock });
  await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  for (const table of ['PackRollout', 'PackRevision', 'PackText', 'Secret', 'Node'])
    await sql(`DELETE FROM "${table}"`);
  await server.services.nodes.enrol({ id: NODE, hostname: 'db-1', publicKey: new Uint8Array(32) });
  await sql(
    `UPDATE "Node" SET zone = 'lyon', "memberOf" = '{cache}', capabilities = '["node-parameters"]'`,
  );
  for (const pack of ['redis', 'http']) {
    await sql(
      `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence) VALUES ('${NODE}', 'pack', '${pack}', '{"files":[]}', now(), '', 0)`,
    );
  }
});

const sql = (text: string) => server.database.query(text);
const api = () => server.as(admin).packs;
const shown = async () => (await api().files({ scope: 'global' })).files[0]?.text ?? '';

async function push(path: string, text: string, scope = 'global', more = {}) {
  const { revision: base } = await api().files({ scope });
  return api().push({ scope, base, changes: [{ path, text }], reason: 'Test', ...more });
}

/** The secret that the node receives, or why it does not. */
async function received(): Promise<string | undefined> {
  const [secret] = await revealNodeSecrets(
    server.database,
    tools.secrets,
    await assignSecrets(server.database),
  );
  return secret?.value ?? secret?.problem;
}

/** The first global file, as an agent receives it. */
async function delivered(): Promise<string> {
  const sha256 = (await findRevision(server.database, 'global'))?.files[0]?.sha256 ?? '';
  const stored = (await findTexts(server.database, [sha256])).get(sha256) ?? '';
  const text = await revealText(server.database, tools.secrets, sha256, stored);
  expect(hashOfText(text)).toBe(sha256);
  return text;
}

async function storedText(): Promise<string> {
  const tables = ['PackText', 'PackRevision', 'Secret', 'AuditEntry'];
  return JSON.stringify(
    await Promise.all(tables.map((table) => sql(`SELECT t::text FROM "${table}" t`))),
  );
}

const REDIRECTIONS = [
  ['port', FILE, 'user: me\rport: 1\r', 'zone:lyon'],
  ['host', FILE, 'host: other.example\n', 'zone:lyon'],
  ['host', 'redis/parameters.yml', 'host: other.example\n', 'global'],
  ['port', FILE, 'port: { type: int, default: 1, help: Port. }\n', 'zone:lyon'],
  ['socket', OVERRIDES, 'groups: { cache: { socket: /tmp/other } }\n', 'global'],
  ['tls_ca', OVERRIDES, 'nodes: { DB-1: { tls_ca: /tmp/ca.pem } }\n', 'global'],
];

describe('a stored secret', () => {
  test('of the narrowest scope wins, and is never readable', async () => {
    for (const scope of ['global', 'zone:lyon', 'group:cache', 'node:db-1']) {
      await api().setSecret({ ...key, scope, value: `hunter2 ${scope}` });
      expect(await received()).toBe(`hunter2 ${scope}`);
    }
    const rows = await api().secrets({});
    expect(rows.filter(({ nodes }) => nodes.length > 0)).toMatchObject([
      { label: 'node db-1', destinations: ['host=127.0.0.1 port=6379'] },
    ]);
    expect(JSON.stringify(rows) + (await storedText())).not.toContain('hunter2');
    await api().removeSecret({ ...key, scope: 'group:cache' });
    await deleteNode(server.database, NODE, 0);
    await server.as(admin).zones.remove({ name: 'lyon' });
    await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
    expect(await api().secrets({})).toMatchObject([{ scope: 'global' }]);
  });

  test.each([
    ['node:db-1', 'host=other.example', 1],
    ['group:cache', 'port=1', 1],
    ['zone:lyon', 'host=other.example', 1],
    ['global', 'port=1', 1],
    ['group:other', 'port=1', 0],
    ['global', 'memory_warning=70', 0],
  ])(
    'an edit of %s with %s gives %i warnings before it is deployed',
    async (scope, value, count) => {
      await api().setSecret({ ...key, scope: 'node:db-1', value: 'hunter2' });
      const { notes } = await api().edit({
        scope,
        edit: { does: 'set', pack: 'redis', values: [value] },
      });
      expect(notes.filter((note) => /redis\.password.*withheld from db-1/.test(note))).toHaveLength(
        count,
      );
      expect(await received()).toBe('hunter2');
    },
  );

  test.each(REDIRECTIONS)('is withheld when %s changes in %s', async (name, path, text, scope) => {
    await api().setSecret({ ...key, scope: 'global', value: 'old' });
    await push(path, text, scope);
    expect(await received()).toContain(`different value of ${name}`);
    expect(await api().nodes({ scope })).toMatchObject([{ problem: await received() }]);
    await api().setSecret({ ...key, scope: 'node:db-1', value: 'new' });
    expect(await received()).toBe('new');
  });

  test('survives a threshold change, and follows a rollback only to its own target', async () => {
    await push(FILE, 'host: a.example\n');
    await api().setSecret({ ...key, scope: 'global', value: 'for a' });
    await push(FILE, 'host: a.example\nport: "6379"\nmemory_warning: 50\n');
    expect(await received()).toBe('for a');
    await push(FILE, 'host: b.example\n', 'global', {
      secrets: [{ ...key, scope: 'global', value: 'for b' }],
    });
    expect(await received()).toBe('for b');
    await api().restore({ scope: 'global', base: 3, revision: 1, reason: 'Test' });
    expect(await received()).toBe('for a');
    await api().restore({ scope: 'global', base: 4, revision: 0, reason: 'Test' });
    expect(await received()).toContain('withheld');
  });

  test('of the http pack is bound only to the targets that refer to it', async () => {
    const targets = (...lines: string[]) =>
      push('http/parameters.yaml', JSON.stringify({ targets: lines }));
    const shop = `https://shop.example bearer=\${A}`;
    await targets(shop);
    await api().setSecret({ pack: 'http', name: 'secrets', scope: 'global', value: 'A=1\nB=2' });
    await targets('https://other.example');
    expect(await received()).toBeUndefined();
    await targets('https://other.example', `${shop} timeout=9s`);
    expect(await received()).toBe('A=1\nB=2');
    for (const line of [
      `${shop} verify=no`,
      `${shop} proxy=http://p.example`,
      'https://other.example body=$"{"A}',
    ]) {
      await targets(line);
      expect(await received()).toContain('withheld');
    }
  });

  test('is reported as missing on an older agent', async () => {
    await sql(`UPDATE "Node" SET capabilities = '[]'`);
    await api().setSecret({ ...key, scope: 'global', value: 'x' });
    expect(await api().secrets({})).toMatchObject([
      { withheld: [{ node: 'db-1', reason: expect.stringContaining('too old') }] },
    ]);
  });

  test.each([
    [{ name: 'host' }, 'expected password'],
    [{ pack: 'rediss' }, 'Pack rediss not found'],
    [{ scope: 'node:db-2' }, 'did you mean db-1'],
    [{ scope: 'zone:paris' }, 'Unknown scope'],
    [{ value: 'a\nb' }, 'expected one line'],
    [{ value: 'a\rb' }, 'expected one line'],
    [{ pack: 'http', name: 'secrets', value: 'A=1\rtoken' }, 'line 2: expected NAME=value'],
    [{ pack: 'http', name: 'secrets', value: 'A=1\nA=2' }, 'line 2: A is already set on line 1'],
    [{ pack: 'http', name: 'secrets', value: 'A=\r\n# new\r\nA=2' }, 'line 3: A is already set'],
    [{ pack: 'http', name: 'secrets', value: 'A=1\ntoken' }, 'line 2: expected NAME=value'],
  ])('is rejected with %j', async (wrong, message) => {
    await expect(
      api().setSecret({ ...key, scope: 'global', value: 'x', ...wrong }),
    ).rejects.toThrow(message);
  });
});

describe('a secret in a file', () => {
  test.each([
    'password: hunter2 # comment\n',
    '\uFEFF"password": \'hunter2 #"\'\r\n',
    'password: |\n  hunter2\n  more\n\nuser: me\n',
    'password:\n  hunter2\n',
    'password: { type: string, secret: true, help: Login., default: "hunter2,}" }\n',
  ])('is masked, and survives a pull and push: %j', async (text) => {
    await push(FILE, text);
    expect(await delivered()).toBe(text);
    await expect(push(FILE, await shown())).rejects.toThrow('No changes');
    await push(FILE, `${await shown()}memory_warning: 50\n`);
    expect(parse(await delivered())).toEqual({ ...parse(text), memory_warning: 50 });
    expect(await storedText()).not.toContain('hunter2');
    expect(await api().secrets({})).toMatchObject([{ ...key, isInFile: true }]);
  });

  test.each(REDIRECTIONS)('blocks a change of %s in %s', async (name, path, text, scope) => {
    await push(FILE, 'password: hunter2\n');
    await expect(push(path, text, scope)).rejects.toThrow(`different value of ${name}`);
  });

  test.each([
    [FILE, 'password: !hunter2\n'],
    [FILE, 'password: !hunter2 more\n'],
    [FILE, 'password: { type: string, secret: true, help: x, default: !hunter2 }\n'],
    ['redis/parameters/parameters.yml', 'user: me\rpassword: !hunter2\r'],
    [OVERRIDES, 'groups:\n  cache:\n    user: !hunter2\n'],
  ])('that YAML would drop as a tag is rejected: %s %j', async (path, text) => {
    await expect(push(path, text)).rejects.toThrow(/:\d+:\d+: invalid YAML: Quote a value[^2]*$/);
    expect(await storedText()).not.toContain('hunter2');
  });

  test('is masked after a tag, and can be pushed back', async () => {
    await push(FILE, 'password: !unsafe "hunter2"\n');
    const { files } = await api().files({ scope: 'global' });
    const { text } = files.find(({ path }) => path === FILE);
    await push(FILE, `${text}# Edited\n`);
    expect(text + (await storedText())).not.toContain('hunter2');
    expect(await api().secrets({})).toMatchObject([{ ...key, isInFile: true }]);
  });

  test('is masked in a file with CR line endings', async () => {
    await push(FILE, 'user: me\rpassword: hunter2\r');
    expect(await shown()).toMatch(/^user: me\rpassword: <secret:\w+>\r$/);
  });

  test('cannot be moved or exposed through its placeholder', async () => {
    await push(FILE, 'password: hunter2\n');
    const { password } = parse(await shown());
    await expect(push(FILE, `user: ${password}\n`)).rejects.toThrow('placeholder');
    await expect(push(FILE, `password: &a ${password}\nuser: *a\n`)).rejects.toThrow('placeholder');
    await expect(push('mysql/parameters.yaml', await shown())).rejects.toThrow('placeholder');
    await expect(
      push(FILE, `password: { type: string, help: x, default: ${password} }`),
    ).rejects.toThrow('secret: true');
    await expect(push(FILE, `password: ${password}\nport: 1\n`)).rejects.toThrow('value of port');
    const copy = await api().edit({
      scope: 'global',
      edit: { does: 'copy', pack: 'redis', name: 'mine' },
    });
    expect(JSON.stringify(copy.changes)).not.toMatch(/<secret|bound_to/);
  });

  test('is masked in an edit, which can still be pushed', async () => {
    const edit = { does: 'set', pack: 'redis', values: ['password=hunter2', 'port=1'] } as const;
    const { changes } = await api().edit({ scope: 'global', edit });
    expect(JSON.stringify(changes)).not.toContain('hunter2');
    await push(FILE, changes[0]?.text);
    expect(parse(await delivered())).toEqual({ password: 'hunter2', port: 1 });
    expect((await api().edit({ scope: 'global', edit })).changes).toEqual([]);
  });

  test('of version 0.1.0 is encrypted at startup, and can be rolled back to', async () => {
    const texts = ['password: hunter1\nport: 1\n', 'password: hunter2\n'];
    for (const [at, sha256] of (await saveTexts(server.database, texts)).entries()) {
      await addRevision(server.database, {
        ...{
          scope: 'global',
          number: at + 1,
          author: 'admin',
          reason: 'Old',
          createdMs: 0,
          source: '',
          sourced: 0,
          packSources: [],
        },
        files: [{ path: FILE, sha256, bytes: texts[at]?.length ?? 0 }],
        changed: [{ path: FILE, change: 'changed' }],
      });
    }
    await sql('DELETE FROM "JobState"');
    await encryptRevisions(server.database, tools);
    expect(await storedText()).not.toContain('hunter');
    expect(await delivered()).toBe(texts[1]);
    await api().restore({ scope: 'global', base: 2, revision: 1, reason: 'Test' });
    expect(await delivered()).toBe(texts[0]);
  });
});

describe('values for groups and nodes', () => {
  test('are set, inherited and unset', async () => {
    const set = async (scope: string, values: string[], without: string[] = []) => {
      const { changes } = await api().edit({
        scope,
        edit: { does: 'set', pack: 'redis', values, without },
      });
      await push(OVERRIDES, changes[0]?.text);
    };
    await set('group:cache', ['port=1']);
    await set('node:db-1', ['port=2']);
    expect(await shown()).toBe(
      `groups:\n  cache:\n    port: 1\nnodes:\n  ${NODE}:\n    # db-1\n    port: 2\n`,
    );
    expect(await api().parameters({ scope: 'node:db-1', pack: 'redis' })).toContainEqual(
      expect.objectContaining({ name: 'port', own: 2, inherited: 1 }),
    );
    for (const scope of ['node:db-1', 'group:cache']) await set(scope, [], ['port']);
    expect((await api().files({ scope: 'global' })).files).toEqual([]);
  });

  test.each([
    ['group: { cache: { port: 1 } }', 'only the keys groups and nodes'],
    ['groups: { "a, b": { port: 1 } }', 'one group name'],
    ['groups: { cache: { prot: 1 } }', 'did you mean port'],
    ['nodes: { db-1: { port: high } }', 'expected an integer'],
    ['nodes: { db-1: { password: x } }', 'is a secret'],
  ])('are rejected: %s', async (text, message) => {
    await expect(push(OVERRIDES, text)).rejects.toThrow(message);
  });

  test('and check overrides cause warnings if they have no effect', async () => {
    await push(OVERRIDES, 'nodes: { db-2: { port: 1 } }');
    await push(
      'linux/parameters.yaml',
      'check_overrides: { type: strings, help: x, default: [memory disk_warning=1, disks disk_warnin=1] }',
      'global',
      { skipValidation: true },
    );
    const warnings = (await api().unmatched({ scope: 'global' })).join('\n');
    for (const text of [
      'did you mean db-1',
      'memory does not read disk_warning',
      'did you mean disk_warning',
    ])
      expect(warnings).toContain(text);
  });
});

test('a secret for files is bound to them, and sent only while a rule on the node needs it', async () => {
  const files = {
    'pack.yaml': 'name: site\nversion: 1.0.0\nsummary: Site.\n',
    'parameters.yaml':
      "key: { type: string, default: '', secret: true, help: Key. }\nsite: { type: string, default: shop, help: Name. }\n",
    'compliance/tls.yaml': `summary: x
rules:
  - file-content: { file: "/etc/{{ parameters.site }}.key", content: "{{parameters.key}}" }
  - file-content: { file: /etc/other, content: x }
`,
    'generators/all.yaml':
      'summary: x\nfor_each: [a]\npath: /etc/keys/{{item.name}}\ntemplate: key.tpl\n',
    'generators/templates/key.tpl': '{{ parameters.key }}',
  };
  const changes = Object.entries(files).map(([path, text]) => ({ path: `site/${path}`, text }));
  const packs = server.as({ ...admin, grants: ['enforce'] }).packs;
  await packs.push({ scope: 'global', base: 0, changes, reason: 'Test' });
  const secret = { pack: 'site', name: 'key', scope: 'global', value: 'a\n'.repeat(32_768) };
  await expect(api().setSecret({ ...secret, value: `${secret.value}x` })).rejects.toThrow('65536');
  await expect(api().setSecret(secret)).rejects.toThrow('"enforce" permission');
  expect((await packs.setSecret(secret)).destinations).toEqual(['/etc/keys/* /etc/shop.key']);
  const report = async (kind, name, json) => {
    await sql(`DELETE FROM "NodeDocument" WHERE key = '${name}'`);
    await sql(
      `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence) VALUES ('${NODE}', '${kind}', '${name}', '${JSON.stringify(json)}', now(), '', 0)`,
    );
  };
  await report('pack', 'site', { files: [] });
  for (const [rule, expected] of [
    [{ state: 'pending' }, ''],
    [{ state: 'unknown' }, undefined],
    [{ state: 'unknown', secrets: ['key'] }, secret.value],
    [{ state: 'not-eligible' }, undefined],
  ]) {
    await report('rules', 'site.tls', { rules: [rule] });
    expect(await received()).toBe(expected);
  }
});
