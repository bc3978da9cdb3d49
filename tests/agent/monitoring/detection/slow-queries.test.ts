import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { applicability } from '@/agent/monitoring/checks/applicability';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { FileQueries } from '@/agent/monitoring/expression/machine-facts';
import { FakeClock } from '../../../support/fake-clock';
import { checkPack, language, surroundings } from '../checks/check-file';
import { DetectionRig } from './detection-rig';

const CONDITION = "file_exists('/etc/nginx')";
const hang = () => new Promise(() => undefined);

test.each([CONDITION, `not is_missing(${CONDITION}) and ${CONDITION}`])(
  'a detector with %s keeps its groups after a timeout, until it gets an answer',
  async (condition) => {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-groups-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const rig = new DetectionRig(directory, {
      web: `summary: Web\nif: "${condition}"\ngroups: [web]\ninterval: 10s`,
    });
    const groupsWith = async (fileKind) => {
      rig.host = { fileKind };
      await rig.clock.advance(60_000);
      return rig.groups.all();
    };
    expect(await groupsWith(async () => 'directory')).toEqual(['web']);
    expect(await groupsWith(hang)).toEqual(['web']);
    // After two calls that hang, further ones are refused at once.
    const queries = new FileQueries();
    expect(await groupsWith((_, signal) => queries.ask(signal, hang))).toEqual(['web']);
    expect(await groupsWith(async () => undefined)).toEqual([]);
  },
);

test('a check whose condition times out is unknown, instead of not applying', async () => {
  const clock = new FakeClock();
  const around = { ...surroundings(() => ({}), clock)(), host: { fileKind: hang } };
  const pack = checkPack({ web: `summary: Web\nif: "${CONDITION}"\ncritical_if: "False"` });
  const check = compileCheck(pack.files.checks[0], language);
  const found = applicability(check, around, new Set());
  await clock.advance(5_000);
  expect(await found).toMatchObject({
    applies: true,
    failure: { reason: 'file_exists timed out after 5 s' },
  });
});
