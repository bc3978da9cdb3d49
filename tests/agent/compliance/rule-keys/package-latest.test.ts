// @module-tag linux
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, utimesSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { isRoot } from '../account-tools';
import { ComplianceRig } from '../compliance-rig';
import { runRule, runRules } from '../enforce-rules';

let rig: ComplianceRig;
const LATEST = { package: { packages: ['shop'], latest: true } };

function publish(version: string): void {
  const { machine } = rig;
  const fields = `Package: shop\nVersion: ${version}\nArchitecture: all\nMaintainer: a <a@example.org>\nDescription: x\n`;
  machine.put('/build/DEBIAN/control', fields);
  const script = `dpkg-deb --build ../build shop.deb &&
    printf '%sFilename: shop.deb\\nSize: %s\\nSHA256: %s\\n' "$0" $(wc -c <shop.deb) $(sha256sum <shop.deb | cut -c-64) >Packages`;
  execFileSync('sh', ['-c', script, fields], { cwd: machine.at('/repo') });
}

function ageIndex(days: number): void {
  const time = new Date(Date.now() - days * 86_400_000);
  utimesSync(rig.machine.at('/run/opsbro-refresh-success'), time, time);
}

const installed = () => /^Version: (.*)/m.exec(rig.machine.text('/var/lib/dpkg/status') ?? '')?.[1];

describe.runIf(isRoot && existsSync('/usr/bin/apt-get'))(
  'with the real apt in its own root',
  { tags: ['root'], timeout: 60_000 },
  () => {
    beforeEach(async () => {
      rig = new ComplianceRig();
      // An agent that has just started keeps its last result instead of an unknown one.
      await rig.clock.advance(61_000);
      const { machine } = rig;
      const folders =
        'repo run var/lib/apt/lists/partial var/cache/apt/archives/partial var/log/apt var/lib/dpkg/updates var/lib/dpkg/info etc/apt/apt.conf.d etc/apt/preferences.d';
      for (const folder of folders.split(' ')) mkdirSync(machine.at(folder), { recursive: true });
      machine.put('/var/lib/dpkg/status', '');
      machine.put('/usr/bin/apt-get', '');
      machine.put('/etc/apt/sources.list', `deb [trusted=yes] copy:${machine.at('/repo')} ./\n`);
      const dpkg = `"--root=${machine.root}"; "--log=${machine.at('/dpkg.log')}";`;
      machine.put(
        '/apt.conf',
        `Dir "${machine.root}/";\nDir::State::status "${machine.at('/var/lib/dpkg/status')}";\nDPkg::Options { ${dpkg} };\nAPT::Sandbox::User "root";\nAcquire::Retries "0";\n`,
      );
      for (const name of ['apt-get', 'apt-cache']) {
        const script = `#!/bin/sh\necho "$*" >>${machine.at('/calls')}\nAPT_CONFIG=${machine.at('/apt.conf')} exec /usr/bin/${name} "$@"\n`;
        machine.put(`/usr/local/sbin/${name}`, script, 0o755);
      }
      publish('1.9');
      expect(await runRule(rig, LATEST)).toMatchObject({ state: 'fixed' });
    });
    afterEach(() => rig.stop());

    test('a new version is installed after the daily refresh, which alone is no remediation', async () => {
      const rule = { ...LATEST, post_commands: [['touch', rig.machine.at('/restarted')]] };
      ageIndex(1.5);
      expect((await runRule(rig, rule)).state).toBe('compliant');
      expect(rig.machine.text('/restarted')).toBeUndefined();
      publish('1:1.0');
      ageIndex(1.5);
      expect(await runRule(rig, rule)).toMatchObject({ state: 'fixed' });
      expect([installed(), rig.machine.text('/restarted')]).toEqual(['1:1.0', '']);
    });

    test('an audit never refreshes, reuses its answer, and is unknown with a stale or missing index', async () => {
      rig.machine.put('/calls', '');
      expect((await runRule(rig, LATEST, 'audit')).state).toBe('compliant');
      expect(rig.machine.text('/calls')).toBe('');
      ageIndex(3);
      expect((await runRule(rig, LATEST, 'audit')).state).toBe('unknown');
      ageIndex(0);
      rmSync(rig.machine.at('/var/lib/apt/lists'), { recursive: true });
      expect((await runRule(rig, LATEST, 'audit')).state).toBe('unknown');
      expect(rig.machine.text('/calls')).not.toContain('update');
    });

    test('an unreachable repository is unknown, and keeps the host from converging', async () => {
      renameSync(rig.machine.at('/repo'), rig.machine.at('/away'));
      ageIndex(3);
      expect((await runRule(rig, LATEST)).state).toBe('unknown');
      expect(rig.open.outstanding()).toMatchObject([{ code: 'unknown' }]);
    });

    test('a pin decides the candidate', async () => {
      publish('1.10');
      rig.machine.put(
        '/etc/apt/preferences',
        'Package: shop\nPin: version 1.9\nPin-Priority: 1001\n',
      );
      ageIndex(3);
      expect([(await runRule(rig, LATEST)).state, installed()]).toEqual(['compliant', '1.9']);
      rmSync(rig.machine.at('/etc/apt/preferences'));
      expect((await runRule(rig, LATEST, 'audit')).differences).toMatchObject([
        { expected: 'the latest version, 1.10' },
      ]);
      const [latest] = await runRules(rig, [
        LATEST,
        { package: { packages: ['shop'], version: '1.9' } },
      ]);
      expect([latest.reason, installed()]).toEqual([expect.stringContaining('contradict'), '1.9']);
    });
  },
);
