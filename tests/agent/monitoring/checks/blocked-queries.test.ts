import { describe, expect, test } from 'vitest';
import { FileQueries } from '@/agent/monitoring/expression/machine-facts';
import { checkPack } from './check-file';
import { RunningChecks } from './running-checks';

const EXISTS = "file_exists('/srv/flag')";

/** Each is critical while the file exists. */
const CHECKS = {
  'a condition': `if: "${EXISTS}"\ncritical_if: "True"`,
  'a negated condition': `if: "not (not ${EXISTS})"\ncritical_if: "True"`,
  'an alternative to an absent value': `if: "{{collector.absent.value}} or ${EXISTS}"\ncritical_if: "True"`,
  'a threshold': `critical_if: "${EXISTS}"`,
  'a threshold that ignores missing data': `unknown_if_missing: false\ncritical_if: "${EXISTS}"`,
  'a variable that may be missing': `unknown_if_missing: false\nvariables: {flag: "${EXISTS}"}\ncritical_if: "{{variables.flag}}"`,
  'a guarded threshold': `critical_if: "not is_missing(${EXISTS}) and ${EXISTS}"`,
  'a guarded condition': `if: "not is_missing(${EXISTS})"\ncritical_if: "True"`,
  'a guarded variable': `variables: {flag: "False if is_missing(${EXISTS}) else ${EXISTS}"}\ncritical_if: "{{variables.flag}}"`,
  'a variable with a default': `variables: {flag: "${EXISTS}"}\ncritical_if: "{{variables.flag||False}}"`,
  'a variable with an alternative': `variables: {flag: "${EXISTS}", other: "False"}\ncritical_if: "{{variables.flag||variables.other}}"`,
  'a guarded list of items': `for_each: "[] if is_missing(${EXISTS}) else ['flag']"\ncritical_if: "True"`,
  'the guarded threshold of an item': `for_each: "['flag']"\ncritical_if: "not is_missing(${EXISTS})"`,
  'a list of items': `for_each: "['flag'] if ${EXISTS} else []"\ncritical_if: "True"`,
  'the threshold of an item': `for_each: "['flag']"\ncritical_if: "${EXISTS}"`,
};

/** A check on a host whose file queries can be made to hang. */
function start(definition: string) {
  const agent = new RunningChecks(
    checkPack({ flag: `summary: A flag\ninterval: 30s\nattempts: 1\n${definition}\n` }),
  );
  const queries = new FileQueries();
  let gate = Promise.withResolvers<void>();
  gate.resolve();
  agent.host.fileKind = (_path, signal) =>
    queries.ask(signal, () => gate.promise.then(() => 'file'));
  return {
    agent,
    hang: () => {
      gate = Promise.withResolvers();
    },
    answer: () => gate.resolve(),
    async run() {
      const report = agent.runner.run('flag');
      await agent.clock.advance(0);
      await agent.clock.advance(6_000);
      return report;
    },
  };
}

describe.each(Object.entries(CHECKS))('a file query in %s', (_, definition) => {
  test('makes the check unknown once, from its timeout until queries are answered', async () => {
    const { agent, hang, answer, run } = start(definition);
    await run();
    hang();
    for (let count = 0; count < 4; count++) await run();
    expect(JSON.stringify(agent.runner.report('flag'))).toContain('are still blocked');
    answer();
    await agent.clock.advance(0);
    await run();
    const states = agent.runner.history().flatMap((one) => (one.kind === 'state' ? one.to : []));
    expect(states).toEqual(['critical', 'unknown', 'critical']);
  });
});

test('a check that tests for a hung mount stays critical while queries are blocked', async () => {
  const { hang, run } = start(`critical_if: "is_missing(${EXISTS})"`);
  expect((await run()).state).toBe('ok');
  hang();
  for (let count = 0; count < 4; count++) expect((await run()).state).toBe('critical');
});

test('a check that also needs an absent value does not apply, whatever its query does', async () => {
  const { hang, run } = start(
    `if: "{{collector.absent.value}} and ${EXISTS}"\ncritical_if: "True"`,
  );
  hang();
  expect((await run()).applies).toBe(false);
});
