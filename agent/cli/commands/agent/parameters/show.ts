import { type EffectiveSetting, effectiveSettings } from '@/agent/config/effective-settings';
import { agentFlags } from '../../../agent-flags';
import { type CommandTools, type CommonOptions, defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { openConfig } from '../../../open-config';
import { runningAgent } from '../../../running-agent';

export default defineCommand({
  path: 'agent parameters show',
  summary: 'List effective settings and their sources.',
  options: { json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const { path } = openConfig(given);
    const next = settingsOfNextStart(given);
    const client = await runningAgent(given);
    const parameters = (await client?.settings()) ?? next;
    const waiting = client === undefined ? [] : changedSince(parameters, next);
    if (options.json) {
      out.json({ file: path, isRunning: client !== undefined, parameters, waiting });
      return 0;
    }
    await out.table({
      columns: [
        { title: 'parameter' },
        { title: 'value' },
        { title: 'source' },
        { title: 'description', flexible: true },
      ],
      rows: parameters.map(({ parameter, value, source, place, help }) => [
        parameter,
        value === null ? out.paint('dim', '–') : valueText(value),
        source === 'default' ? out.paint('dim', source) : place,
        help,
      ]),
    });
    out.line();
    for (const { parameter, value, place } of waiting) {
      out.line(`${parameter}: ${place} sets ${valueText(value)}; restart the agent to apply it.`);
    }
    const whose =
      client === undefined
        ? 'The agent is not running; settings for its next start'
        : 'Settings of the running agent';
    out.line(out.paint('dim', `${whose}. Precedence: flags, environment, ${path}.`));
    return 0;
  },
});

/** Uses this command's flags and environment. */
function settingsOfNextStart(given: CommandTools & { readonly options: CommonOptions }) {
  const { environment, currentDirectory, packsDirectory } = given;
  const flags = agentFlags(given);
  return effectiveSettings({ environment, flags, currentDirectory, packsDirectory });
}

/** Settings changed in the file since the agent read it. The agent's flags are not known here. */
function changedSince(running: readonly EffectiveSetting[], next: readonly EffectiveSetting[]) {
  const known = new Map(running.map((setting) => [setting.parameter, setting]));
  return next.filter(({ parameter, source, value }) => {
    const now = known.get(parameter);
    const isOutranked = now?.source === 'flag' || now?.source === 'environment';
    return source === 'file' && !isOutranked && valueText(now?.value) !== valueText(value);
  });
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}
