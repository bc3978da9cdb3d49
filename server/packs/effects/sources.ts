import { portParameter } from '@/common/base/pack-service';
import {
  type CheckOverride,
  isOverrideOf,
  OVERRIDE_PARAMETERS,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';
import { isWatch } from '@/common/monitoring/watch';
import { overridesOf } from '@/common/packs/parameters/parameter-overrides';
import { splitScope } from '@/common/packs/parameters/parameter-scope';
import { shippedCollectors } from '../shipped-packs';
import { commandInputs, documentInputs, groupSetInputs, templateInputs } from './expression-inputs';
import { ANY, canBeSame, groupInputs, type Input } from './input';
import { type Definition, highest, type PackStack } from './pack-stack';

/** A part of the packs that decides the value of an input. */
export interface Source {
  /** Such as `the detector shop.web`. */
  readonly label: string;
  readonly pack: string;
  /** Changes whenever its behaviour can. */
  readonly version: unknown;
  readonly inputs: readonly Input[];
}

const OVERRIDE_LISTS: readonly string[] = Object.values(OVERRIDE_PARAMETERS);
/** Their collectors describe the host, and have no target to configure. */
const HOST_PACKS: readonly string[] = ['system', 'linux'];
const WATCH_COLLECTORS: readonly string[] = ['log_alerts', 'must_run'];

export function sourcesOf({ kind, name }: Input, stack: PackStack): Source[] {
  const isNamed = ({ id }: Definition): boolean => canBeSame(name, id);
  switch (kind) {
    case 'detected-group':
      return stack.definitions('detectors').flatMap((each) => detectorSources(each, name));
    case 'parameter':
      return parametersOf(name.split('.', 1).join(), stack)
        .filter((each) => canBeSame(name, each.id))
        .map(({ source }) => source);
    case 'collector':
      return collectorSources(name, stack);
    case 'service':
      return serviceSources(name, stack);
    case 'check':
      return stack
        .definitions('checks')
        .filter(isNamed)
        .map((check) => checkSource(check, stack));
    case 'rules':
      return [
        ...stack.definitions('compliance').filter(isNamed).map(ruleSource),
        ...stack
          .definitions('generators')
          .filter(({ pack, name: own }) => canBeSame(name, `${pack}.generators.${own}`))
          .map((generator) => generatorSource(generator, stack)),
      ];
    default:
      return [];
  }
}

function definitionSource(noun: string, definition: Definition, more: readonly Input[]): Source {
  const { id, pack, document, version } = definition;
  const inputs = [...documentInputs(document, pack), ...more];
  return { label: `the ${noun} ${id}`, pack, version, inputs };
}

export function ruleSource(file: Definition): Source {
  return definitionSource('rule', file, afterInputs(file));
}

export function generatorSource(generator: Definition, stack: PackStack): Source {
  const { pack, document } = generator;
  const template = stack
    .files(pack, 'template')
    .filter(({ role }) => 'name' in role && role.name === document.template);
  const texts = highest(template).map(({ text }) => text);
  const inputs = [
    ...texts.flatMap((text) => templateInputs(text, pack)),
    ...afterInputs(generator),
    ...commandInputs([document.command, document.check], pack),
  ];
  const { command: _command, check: _check, ...rest } = document;
  const source = definitionSource('generator', { ...generator, document: rest }, inputs);
  return { ...source, version: [source.version, texts] };
}

/** A name in `after` may or may not include the pack. */
function afterInputs({ pack, document }: Definition): Input[] {
  return listOf(document.after).flatMap((name) =>
    [name, `${pack}.${name}`].map((id): Input => ({ kind: 'rules', name: id })),
  );
}

function detectorSources(detector: Definition, group: string): Source[] {
  const { document, root, isBuiltIn } = detector;
  const written = listOf(root === undefined ? document.groups : document.add_groups);
  const isComputed = (text: string): boolean => text.includes('{{');
  // A value can contain commas, and so add groups that lack the prefix.
  const names = written.flatMap((text) =>
    isComputed(text) ? `${isBuiltIn ? text.split('{{', 1) : ''}${ANY}` : text.split(','),
  );
  const matching = names.filter((name) => canBeSame(name.trim(), group));
  if (matching.length === 0) return [];
  const source = definitionSource('detector', detector, []);
  const isCertain = matching.some((name) => !name.endsWith(ANY));
  return [
    isCertain ? source : { ...source, label: `${source.label} (its group name is computed)` },
  ];
}

interface Parameter {
  readonly id: string;
  /** It is neither a threshold nor a secret, and so can name the target of a collector. */
  readonly isTarget: boolean;
  /** From all levels, groups and nodes. */
  readonly values: readonly unknown[];
  readonly source: Source;
}

function parametersOf(pack: string, stack: PackStack): Parameter[] {
  const entries = stack.files(pack, 'parameters').flatMap((file) =>
    Object.entries(Object(stack.content(file))).map(([name, written]) => {
      const { type, unit, secret, default: value } = Object(written);
      const isDefinition = type !== undefined && value !== undefined;
      return { name, level: file.level, unit, secret, value: isDefinition ? value : written };
    }),
  );
  const overrides = stack
    .files(pack, 'overrides')
    .flatMap((file) => overridesOf(stack.content(file)));
  const names = [
    ...entries.map(({ name }) => name),
    ...overrides.flatMap(({ values }) => Object.keys(values)),
  ];
  return [...new Set(names)].map((name) => {
    const id = `${pack}.${name}`;
    const own = entries.filter((entry) => entry.name === name);
    const scoped = overrides
      .filter(({ values }) => Object.hasOwn(values, name))
      .map(({ scope, values }) => ({ scope, value: values[name] }));
    const isSecret = own.some(({ secret }) => secret);
    const version = [highest(own).map(({ value }) => value), isSecret, scoped];
    const inputs = scoped.flatMap(({ scope }) => scopeInputs(scope));
    return {
      id,
      isTarget: !own[0]?.secret && own[0]?.unit === undefined && !OVERRIDE_LISTS.includes(name),
      values: [...own, ...scoped].map(({ value }) => value),
      source: { label: `the parameter ${id}`, pack, version, inputs },
    };
  });
}

function scopeInputs(scope: string): Input[] {
  const { kind, name } = splitScope(scope);
  return kind === 'group' ? groupInputs(name) : [{ kind: 'name', name }];
}

function collectorSources(collector: string, stack: PackStack): Source[] {
  const watches = WATCH_COLLECTORS.some((name) => canBeSame(collector, name))
    ? stack.definitions('checks').filter(({ document }) => isWatch(document))
    : [];
  // The server does not know the pack of a custom collector, except by its name.
  const isOwner = (pack: string): boolean =>
    [ANY, pack].includes(collector) ||
    (shippedCollectors().get(collector) ?? collector.split('_', 1).join()) === pack;
  const parameters = stack.packs
    .filter((pack) => isOwner(pack) && !HOST_PACKS.includes(pack))
    .flatMap((pack) => parametersOf(pack, stack))
    .filter(({ isTarget }) => isTarget);
  return [
    ...watches.map((watch) => checkSource(watch, stack)),
    ...parameters.map(({ source }) => source),
  ];
}

function checkSource(check: Definition, stack: PackStack): Source {
  const { pack, name, document } = check;
  const overrides = parametersOf(pack, stack)
    .filter(({ id }) => OVERRIDE_LISTS.includes(id.slice(pack.length + 1)))
    .flatMap(({ values }) => values.flatMap(overrideLines))
    .flatMap(readOverride)
    .filter((override) => isOverrideOf(override, pack, name));
  const scopes = [
    ...overrides.flatMap(({ group }) => (group === '' ? [] : `group:${group}`)),
    ...[...overrides.map(({ node }) => node), ...listOf(document.nodes)]
      .filter(Boolean)
      .map((node) => `node:${node}`),
  ];
  const source = definitionSource('check', check, scopes.flatMap(scopeInputs));
  return { ...source, version: [source.version, overrides] };
}

function readOverride(line: string): CheckOverride[] {
  try {
    return [parseOverride(line)];
  } catch {
    return [];
  }
}

function serviceSources(service: string, stack: PackStack): Source[] {
  // DNS names are sanitised.
  const label = (name: unknown): string => String(name).replace(/[^a-z0-9*]/gi, '-');
  const isNamed = (...names: readonly unknown[]): boolean =>
    names.some((name) => name !== undefined && canBeSame(label(service), label(name)));
  const roles = stack
    .definitions('roles')
    .filter(({ id, document }) => isNamed(id, document.name))
    .map((role) =>
      definitionSource('role', role, listOf(role.document.group).flatMap(groupSetInputs)),
    );
  const originals = stack
    .definitions('checks')
    .filter(({ id, root }) => root === 'service' && isNamed(id))
    .map((check) => checkSource(check, stack));
  const declared = stack.packs.flatMap((pack): Source[] => {
    const manifests = stack.files(pack, 'manifest').map((file) => Object(stack.content(file)));
    const own = manifests.findLast((manifest) => manifest.service)?.service;
    const listed = manifests.findLast((each) => each.discovered_services)?.discovered_services;
    const isOwn = own !== undefined && isNamed(own.name ?? pack, `${pack}.service`);
    const source = { label: `the service in ${pack}/pack.yaml`, pack };
    return [
      ...(isOwn ? [{ ...source, version: own, inputs: serviceInputs(pack, own) }] : []),
      ...(listed ? [{ ...source, version: listed, inputs: [] }] : []),
    ];
  });
  return [...roles, ...originals, ...declared];
}

function serviceInputs(pack: string, { check, port }: Readonly<Record<string, unknown>>): Input[] {
  const parameters = listOf(port).flatMap((each) => portParameter(each) ?? []);
  return [
    { kind: 'check', name: `${pack}.${check}` },
    ...parameters.map((name): Input => ({ kind: 'parameter', name: `${pack}.${name}` })),
  ];
}

function listOf(value: unknown): string[] {
  return [value ?? []].flat().map(String);
}
