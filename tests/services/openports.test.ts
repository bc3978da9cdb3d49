// Covers: packs/openports
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test, vi } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { hasPrograms } from './support/service-program';

const SS = hasPrograms('/usr/bin/ss') ? '/usr/bin/ss' : undefined;

function portsOfSs(): number[] {
  const seen = execFileSync(SS ?? '', ['-Hltn'], { encoding: 'utf8' });
  return [...seen.matchAll(/^LISTEN\s+\d+\s+\d+\s+\S+:(\d+)\s/gm)].map(([, text]) => Number(text));
}

test.runIf(SS !== undefined)('openports matches ss and reports unexpected listeners', async () => {
  await using server = createServer().listen(0, '0.0.0.0');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' ? Number(address?.port) : 0;
  using pack = await packOnMachine('openports', { allowed: ['1-1023', 'udp/1-65535'] });
  // Another program may open or close a port meanwhile.
  const listening = await vi.waitFor(
    async () => {
      const before = portsOfSs();
      await pack.run();
      expect(portsOfSs()).toEqual(before);
      return before;
    },
    { timeout: 60_000 },
  );
  expect(listening).toContain(port);
  const { details } = pack.facts as { details: { tcp: { port: number }[] } };
  const found = new Set(details.tcp.map((each) => each.port));
  expect(found).toEqual(new Set(listening));
  expect(pack.facts.unexpected).toContainEqual(
    expect.stringMatching(new RegExp(`^tcp/${port} of \\S`)),
  );
  expect(await pack.verdicts.check('unexpected')).toContain(`tcp/${port} of`);
});
