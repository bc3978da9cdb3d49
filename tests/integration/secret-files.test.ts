import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runDirectory } from '../support/leaks/temporary-directory';
import { admin, startTestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const REFUSED = /^unknown: Reading \S+ is not allowed/;
const manifest = (name: string): object => ({ name, version: '1.0.0' });
const yaml = (document: object): string => JSON.stringify({ summary: 'A file.', ...document });

test.runIf(process.getuid?.() === 0)(
  'only packs of the host read a file with a secret, even after its rule is gone and a restart',
  async () => {
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    const { packs } = server.as({ ...admin, grants: ['enforce'] });
    const push = async (files: Record<string, string | null>): Promise<unknown> =>
      packs.push({
        scope: 'global',
        base: (await packs.files({ scope: 'global' })).revision,
        changes: Object.entries(files).map(([path, text]) => ({ path, text })),
        reason: 'Test',
      });
    const out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
    const file = join(out, 'site.key');
    writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${out}/]\n`);
    let member = await fleet.join('web-1');
    const secret = { pack: 'shop', name: 'key', scope: 'global' };
    await push({
      'shop/pack.yaml': yaml(manifest('shop')),
      'shop/parameters.yaml': 'key: { type: string, default: "", secret: true, help: Key. }',
      'shop/compliance/key.yaml': yaml({
        mode: 'enforce',
        interval: '1s',
        rules: [{ 'file-content': { file, content: '{{parameters.key}}' } }],
      }),
    });
    await packs.setSecret({ ...secret, value: 'marker' });
    await expect.poll(() => existsSync(file), WAIT).toBe(true);

    const read = `grep_file('mark', '${file}')`;
    const checks = {
      condition: { critical_if: read },
      lenient: { critical_if: read, unknown_if_missing: false },
      tested: { critical_if: `not is_missing(${read})` },
      variable: { variables: { a: read }, critical_if: '{{variables.a||False}}' },
      output: { variables: { a: read }, critical_if: 'False', ok_output: '{{variables.a}}' },
      selection: { if: read, critical_if: 'False' },
      hash: { critical_if: `file_hash_match('${file}', 'sha1', '00')` },
      store: {
        critical_if: "len(parse_json_file({{configuration.data}} + '/packs/pushed/node.json')) > 0",
      },
    };
    await push({
      'other/pack.yaml': yaml(manifest('other')),
      'other/detectors/guess.yaml': yaml({ if: read, groups: ['guessed'] }),
      'other/generators/copy.yaml': yaml({ path: join(out, 'copy'), template: 'copy.tpl' }),
      'other/generators/templates/copy.tpl': `{{ ${read} }}`,
      'other/compliance/guess.yaml': yaml({ if: read, rules: [{ directory: { directory: out } }] }),
      ...Object.fromEntries(
        Object.entries(checks).map(([name, check]) => [`other/checks/${name}.yaml`, yaml(check)]),
      ),
    });
    const resultOf = async (id: string): Promise<string> => {
      await member.agent.operations.runCheck(id);
      const report = member.agent.monitoring.checks.reports().find((each) => each.id === id);
      return `${report?.state}: ${report?.output}`;
    };
    async function expectRefusals(): Promise<void> {
      for (const name of Object.keys(checks))
        await expect.poll(() => resultOf(`other.${name}`), WAIT).toMatch(REFUSED);
      const { detection, compliance, generators } = member.agent.monitoring;
      await member.agent.operations.runDetectors();
      const reports = [
        () => detection.descriptors().find(({ id }) => id === 'other.guess'),
        () => compliance.reports().find(({ id }) => id === 'other.guess'),
        () => generators.reports(),
      ];
      for (const report of reports)
        await expect.poll(() => JSON.stringify(report()), WAIT).toContain('holds a secret');
      expect(member.agent.groups.all()).not.toContain('guessed');
      expect(existsSync(join(out, 'copy'))).toBe(false);
    }
    await expectRefusals();

    await packs.removeSecret(secret);
    await push({ 'shop/compliance/key.yaml': null });
    await expect.poll(() => member.agent.monitoring.compliance.reports().length, WAIT).toBe(1);
    await fleet.end(member);
    const own = join(member.directory, 'packs/local/own');
    mkdirSync(join(own, 'checks'), { recursive: true });
    writeFileSync(join(own, 'pack.yaml'), yaml(manifest('own')));
    writeFileSync(join(own, 'checks/key.yaml'), yaml(checks.condition));
    member = await fleet.join('web-1', { directory: member.directory });
    await expectRefusals();
    expect(await resultOf('own.key')).toMatch(/^critical/);
    expect(await member.agent.operations.evaluate(read)).toMatchObject({
      outcome: { value: true },
    });

    // A deployed parameter could choose what the host's check searches for.
    await push({ 'own/pack.yaml': yaml(manifest('own')) });
    await expect.poll(() => resultOf('own.key'), WAIT).toMatch(REFUSED);
  },
  180_000,
);
