import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import type { Pack, PackParameter, PackTree } from './pack-tree';

/** @throws {AppError} NOT_FOUND with a suggested name, or the reason why the pack is missing */
export function findPack({ packs, lost }: PackTree, name: string): Pack {
  const pack = packs.find((each) => each.name === name);
  if (pack !== undefined) return pack;
  const broken = lost.find((each) => each.name === name);
  if (broken !== undefined) throw new AppError('INVALID', broken.reason);
  if (name === 'nagios' || name === 'shinken')
    throw new AppError(
      'NOT_FOUND',
      `Pack ${name} not found. The Nagios and Shinken export is in the nagios section of agent.yaml: run "opsbro agent parameters set nagios.enabled true".`,
    );
  const names = packs.map((each) => each.name);
  throw new AppError('NOT_FOUND', `Pack ${name} not found; ${didYouMean(name, names)}.`);
}

/** @throws {AppError} NOT_FOUND */
export function findParameter({ name: pack, parameters }: Pack, name: string): PackParameter {
  const parameter = parameters.find((each) => each.name === name);
  if (parameter !== undefined) return parameter;
  const names = parameters.map((each) => each.name);
  const hint = names.length === 0 ? 'it has none' : didYouMean(name, names);
  throw new AppError('NOT_FOUND', `The pack ${pack} has no parameter ${name}; ${hint}.`);
}
