import type { Json } from '@/common/base/json';
import type { ParameterValue } from '@/common/base/parameter';
import { surroundings } from '../agent/monitoring/checks/check-file';
import { shippedPack } from '../support/pack-parameters';
import { packVerdicts } from '../support/pack-verdicts';

interface Around {
  /** By collector; undefined values are omitted, as in the runner. */
  readonly data: object;
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
}

interface Judged {
  /** `not for this machine`, where the check does not run. */
  readonly state: string;
  readonly output: string;
}

/**
 * Evaluates a bundled check on this data.
 * @param id the pack and file, such as `nginx.answers`
 */
export async function judgeShipped(id: string, { data, parameters = {} }: Around): Promise<Judged> {
  const [name = '', check = ''] = id.split('.');
  const pack = shippedPack(name);
  const set = pack.parameters.map((each) => ({
    ...each,
    value: parameters[each.name] ?? each.value,
  }));
  const known: Json = JSON.parse(JSON.stringify(data));
  const verdicts = packVerdicts(
    { ...pack, parameters: set },
    surroundings(() => known),
  );
  const [, state = '', output = ''] =
    /^([^:]+)(?:: (.*))?$/s.exec(await verdicts.check(check)) ?? [];
  return { state, output };
}
