import { expect, test } from 'vitest';
import { roleHealth } from '@/agent/monitoring/roles/role-health';
import { createProgram } from '@/common/expression/program';
import { FakeClock } from '@/tests/support/fake-clock';
import { language, surroundings } from '../checks/check-file';

const DRAINED = "file_exists('/srv/drain')";

test.each([
  [`not ${DRAINED}`, 'unknown'],
  [`is_missing(${DRAINED}) or not ${DRAINED}`, 'unknown'],
  [`not is_missing(${DRAINED})`, 'failing'],
])('after a timeout, a service with healthy_if "%s" is %s', async (condition, health) => {
  const clock = new FakeClock();
  const host = { fileKind: () => new Promise(() => undefined) };
  const role = { healthyIf: createProgram(condition, language), paths: [] };
  const found = roleHealth(role, { ...surroundings(() => ({}), clock)(), host }, []);
  await clock.advance(60_000);
  expect(await found).toMatchObject({ health });
});
