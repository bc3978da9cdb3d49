import type { Watch } from './watch';

/** The key of a watch in its collector's data, which is valid in any path. */
export function watchKey(check: string): string {
  return check.replace(/[^a-z0-9._-]/g, (character) => `~${character.charCodeAt(0)}`);
}

/**
 * The check file that a watch stands for. Its collector reports only the watches of this node, and
 * supplies all user-written text, which must not be evaluated.
 */
export function watchCheck(check: string, { summary, severity, if_group, running }: Watch): object {
  const collector = running === undefined ? 'log_alerts' : 'must_run';
  const value = (name: string): string => `{{collector.${collector}."${watchKey(check)}".${name}}}`;
  const common = { summary, ...(if_group !== '' && { if_group }) };
  if (running !== undefined) {
    return {
      ...common,
      if: `${value('down')} >= 0`,
      for_each: value('items'),
      [`${severity}_if`]: "{{item.state}} == 'down'",
      unknown_if: "{{item.state}} == 'unknown'",
      ok_output: '{{item.name}} is running',
      [`${severity}_output`]: '{{item.name}} is not running{{item.detail}}',
      unknown_output: 'cannot check {{item.name}}{{item.detail}}',
      reason_code: '{{item.reason_code}}',
      for: running.for,
    };
  }
  const output = `${value('source')}: ${value('matches')} {{variables.lines}} matched "${value('pattern')}" in the last ${value('window')}${value('place')}`;
  return {
    ...common,
    if: `${value('matches')} >= 0`,
    variables: { lines: `'line' if ${value('matches')} == 1 else 'lines'` },
    [`${severity}_if`]: `${value('matches')} >= ${value('threshold')}`,
    unknown_if: `${value('problem')} != ''`,
    recover_if: `${value('behind')} == 0`,
    ok_output: output,
    [`${severity}_output`]: output,
    unknown_output: value('problem'),
    reason_code: value('reason_code'),
  };
}
