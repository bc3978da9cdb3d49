// Covers: docs/operations/containers.md
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { containerRefusal } from '@/agent/cli/container-refusal';
import { composeFile } from '@/common/protocol/compose-file';

test.each([
  ['agent uninstall', {}, [], true],
  ['agent service-install', {}, [], true],
  ['agent upgrade', {}, [], true],
  ['patch refresh', {}, [], true],
  ['agent start', { daemon: true }, [], true],
  ['agent allow', {}, ['logs', 'commands'], true],
  ['agent allow', { rulePath: ['/etc/'] }, [], true],
  ['agent allow', { upgradeKey: ['key'] }, [], true],
  ['agent allow', { revoke: true }, ['commands'], false],
  ['agent allow', { logUnit: ['ssh'] }, ['logs'], false],
  ['patch list', {}, [], false],
])(
  'in a container, "%s" with %j and %j is refused: %s',
  (path, options, permissions, isRefused) => {
    const refusal = containerRefusal(path, { options, arguments: { permissions } });
    expect(refusal !== undefined).toBe(isRefused);
  },
);

test('the agent has the same privileges in compose.yaml, "Add a node" and the manual', () => {
  const issued = composeFile({ origin: 'https://[::1]:7788', spkiPin: null, joinString: 'ops1.x' });
  const manual = /```yaml\n(services:\n {2}agent:\n {4}image: opsbro[^`]*)/.exec(
    readFileSync('docs/operations/containers.md', 'utf8'),
  );
  const [shipped, ...others] = [
    readFileSync('compose.yaml', 'utf8'),
    issued,
    manual?.[1] ?? '',
  ].map((text) =>
    Object.entries(parse(text).services.agent).filter(([key]) =>
      /^(?:pid|network_mode|uts|ipc|cgroup|read_only|cap_\w+|security_opt|privileged)$/.test(key),
    ),
  );
  expect(shipped).toHaveLength(9);
  expect(others).toEqual([shipped, shipped]);
});
