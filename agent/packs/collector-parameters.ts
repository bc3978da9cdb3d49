import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { isThisMachine } from '@/agent/collectors/network/service-address';
import { WithheldSecret } from '@/agent/collectors/withheld-secret';
import { nearest } from '@/common/base/nearest';
import { type PackService, portParameter } from '@/common/base/pack-service';
import type { ParameterType, ParameterValue } from '@/common/base/parameter';
import type { Pack } from './pack-tree';

/** A collector's view of its pack's parameters. */
export function collectorParameters({
  name: pack,
  parameters,
  manifest,
}: Pick<Pack, 'name' | 'parameters'> & Partial<Pick<Pack, 'manifest'>>): CollectorParameters {
  const read = (name: string, types: readonly ParameterType[]): ParameterValue => {
    const parameter = parameters.find((each) => each.name === name);
    if (parameter === undefined) {
      const near = nearest(
        name,
        parameters.map((each) => each.name),
      );
      const hint = near === undefined ? '' : ` Did you mean ${near}?`;
      throw new Error(`The pack ${pack} has no parameter ${name}.${hint}`);
    }
    if (parameter.withheld !== undefined) throw new WithheldSecret(parameter.withheld);
    const { type } = parameter.definition;
    if (types.includes(type)) return parameter.value;
    throw new Error(
      `The parameter ${name} of the pack ${pack} has type ${type}, not ${types.join(' or ')}.`,
    );
  };
  return {
    text: (name) => String(read(name, ['string'])),
    whole: (name) => Number(read(name, ['int'])),
    number: (name) => Number(read(name, ['int', 'float'])),
    flag: (name) => read(name, ['bool']) === true,
    texts: (name) => [read(name, ['strings'])].flat().map(String),
    service: manifest?.service,
    defaultPort: defaultPortOf(pack, parameters, manifest?.service),
    hasCredentials: parameters.some(
      ({ definition, level, value }) => definition.secret && level !== 'core' && value !== '',
    ),
  };
}

function defaultPortOf(
  pack: string,
  parameters: Pack['parameters'],
  service: PackService | undefined,
): CollectorParameters['defaultPort'] {
  const name = service?.port.map(portParameter).find(Boolean);
  const named = (wanted?: string) => parameters.find((each) => each.name === wanted);
  const isLocal = isThisMachine(String(named('host')?.value ?? 'localhost'));
  return name !== undefined && isLocal && named(name)?.level === 'core'
    ? { pack, name }
    : undefined;
}
