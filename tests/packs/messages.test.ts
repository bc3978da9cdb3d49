import { expect, test } from 'vitest';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { titleOf } from '@/common/alerting/engine/title';
import { createLanguage } from '@/common/expression/function-table';
import { fromJson } from '@/common/expression/json';
import { Missing } from '@/common/expression/values';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import { itemOutput } from '@/common/monitoring/listed-items';
import { surroundings } from '../agent/monitoring/checks/check-file';
import { checkOf } from '../common/alerting/engine/fleet';
import { shippedPacks } from '../support/pack-parameters';
import { SAMPLES } from './message-samples';

const language = createLanguage();

/** Fills one output of a check with the sample values of a failure, or of a healthy host. */
async function titleFor(pack, check, state: string): Promise<string | undefined> {
  const isOk = state === 'ok' || (state === 'missing' && !check.items.alertsOnAbsence);
  const sample = (name: string) => {
    const found = [check.id, pack.name, '*']
      .map((key) => SAMPLES[key]?.[name])
      .find((one) => one !== undefined);
    return found?.[isOk ? 1 : 0] ?? found?.[0];
  };
  const values = {
    lookup: ({ segments }) => {
      const value = sample(segments.at(-1));
      return value === undefined ? new Missing('no sample') : fromJson(value);
    },
  };
  const roots = { collector: values, item: values, parameters: parameterScope(pack) };
  const [low, high] = sample('usual_range') ?? [];
  const history = { compare: () => ({ is: isOk ? 'usual' : 'unusual', low, high }) };
  // The variables of these checks come from a function that asks the agent.
  const around = await contextOfCheck(check, (variables) => ({
    ...surroundings(() => ({}))({
      ...roots,
      variables: ['system.crashes', 'linux.unclean-reboot'].includes(check.id) ? values : variables,
    }),
    history,
  }));
  const output = (state === 'missing' ? check.items.missingOutput : check.outputs[state]).fill(
    around,
  );
  if (output === undefined) return undefined;
  const item = check.items && {
    name: sample('name'),
    value: fromJson({ item_title: sample('item_title') ?? null }),
  };
  const severity = isOk || state === 'missing' ? 'critical' : state;
  const about = item ? { item: item.name, text: itemOutput(item, output) } : { text: output };
  const condition = checkOf('db-1', check.id, isOk ? 'ok' : severity, {
    ...about,
    traits: check.traits,
  });
  return titleOf([{ condition, severity, isFlapping: false }], isOk ? 'over' : 'now');
}

test('every built-in check has a plain problem and recovery message', async () => {
  const lines: string[] = [];
  for (const pack of shippedPacks()) {
    for (const file of pack.files.checks) {
      const check = compileCheck(file, language);
      const states = ['critical', 'warning'].filter((state) => check.outputs[state]).slice(0, 1);
      if (check.items?.missingOutput) states.push('missing');
      if (check.outputs.ok) states.push('ok');
      // It is only ever a set-up task.
      if (check.id === 'linux.package-lists') continue;
      const titles = await Promise.all(states.map((state) => titleFor(pack, check, state)));
      expect(titles, check.id).not.toContain(undefined);
      expect(titles.join('\n'), check.id).toMatch(/^db-1: .*\nResolved on db-1: /s);
      expect(titles.join('\n')).not.toMatch(new RegExp(`\\{\\{|${check.id.replace('.', '\\.')}`));
      lines.push(check.id, ...titles.map((title) => `  ${title}`));
    }
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('messages.txt');
});
