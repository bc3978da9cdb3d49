// Covers: examples/three-tier, examples/pipeline, agent/compliance
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { sh } from './support/host';
import { ThreeTier } from './support/three-tier';

const SLOW = { timeout: 150_000, interval: 1_000 };

describe.skipIf(!canRunHosts)('the three-tier site, deployed with a token', () => {
  let site: ThreeTier;
  let password = `first 'one' $HOME \\ "#`;

  async function pipeline(script: string, input?: string): Promise<string> {
    const { code, output } = await site.pipeline(script, input);
    const history =
      code === 0 ? [] : await site.onEach('opsbro compliance history | grep orders | tail -n 30');
    expect(code, [output, ...history].join('\n')).toBe(0);
    return output;
  }
  const deploy = (waves = '') =>
    pipeline(
      `WAVES=${waves} HOLD=5s sh deploy.sh deploy packs --secret-file orders.db_password=-`,
      password,
    );
  const sql = (query: string) =>
    sh(site.hosts[0], `cd /; runuser -u postgres -- psql -XAt orders -c "${query}"`);
  const serves = (release = site.release.release) =>
    expect.poll(() => site.serving(), SLOW).toEqual([`app-1 ${release} 0`, `app-2 ${release} 0`]);
  const migrations = () => sql("SELECT string_agg(release, ' ' ORDER BY at) FROM migrations");

  beforeAll(async () => {
    site = new ThreeTier();
    await site.boot(188);
    await site.publish('1.0.0');
    await site.enrol(inject('agentDirectory'));
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  test('the pipeline builds it on bare hosts, and one host migrates', async () => {
    expect(await site.onEach('which psql haproxy nft || :')).toEqual(['', '', '', '']);
    await deploy('all');
    await serves('1.0.0');
    expect(await migrations()).toBe('1.0.0');
  });

  test('only the application hosts can connect to the database', async () => {
    const connect = `bash -c ': </dev/tcp/${site.hosts[0].address}/5432' 2>/dev/null && echo open || :`;
    expect(await site.onEach(connect)).toEqual(['open', 'open', 'open', '']);
  });

  test('each release migrates once, and the oldest is removed', async () => {
    for (const release of ['1.1.0', '1.2.0', '1.3.0']) {
      await site.publish(release);
      await deploy();
      await serves(release);
    }
    expect(await migrations()).toBe('1.0.0 1.1.0 1.2.0 1.3.0');
    expect(await sh(site.hosts[1], 'ls /opt/orders/releases | xargs')).toBe('1.1.0 1.2.0 1.3.0');
  }, 900_000);

  test('the pipeline rotates the password, which only root and the application can read', async () => {
    password = 'the-second-password';
    await pipeline('opsbro packs secrets set orders db_password --remote', password);
    await deploy();
    await serves();
    expect(await sh(site.hosts[1], 'grep password /etc/orders.conf')).toContain(password);
    const readable = `grep -rlF ${password} /etc /var/lib /var/log /run 2>/dev/null |
      xargs -r stat -c '%a %n' | grep -v '^600' || :; journalctl | grep -F ${password} || :`;
    expect(await site.onEach(readable)).toEqual(['', '', '', '']);
  });

  test('a password that was changed by hand is reported and repaired', async () => {
    await sql("ALTER ROLE orders PASSWORD 'by hand'");
    expect(await site.serving()).toEqual([]);
    const repairs = async () => {
      const events = await sh(site.hosts[0], 'opsbro compliance history --json');
      return JSON.parse(events).filter(({ rule, to }) => rule === 'Role' && to === 'fixed');
    };
    // The audit takes up to 60 s to notice, and the slots of the three other hosts take 90 s.
    await expect.poll(repairs, { timeout: 180_000, interval: 3_000 }).toHaveLength(3);
    await serves();
    expect(await repairs()).toHaveLength(3);
  }, 400_000);

  test('a deleted file of the release is repaired', async () => {
    await sh(site.hosts[1], 'rm /opt/orders/current/migrate');
    await deploy();
    expect(await sh(site.hosts[1], 'ls /opt/orders/current/')).toContain('migrate');
  });

  test('the checks and the application follow a new port of the database', async () => {
    site.edit('default: 5432', 'default: 5433');
    const push =
      'opsbro packs push packs --remote --reason Port --secret-file orders.db_password=-';
    await pipeline(`${push} --healthy`, password);
    await expect
      .poll(() => sh(site.hosts[1], 'grep port /etc/orders.conf'), SLOW)
      .toBe('port=5433');
    await serves();
  });
});
