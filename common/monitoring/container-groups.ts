import { grouped } from '@/common/base/grouped';

export interface GroupedContainer {
  readonly name: string;
  readonly engine?: string | undefined;
  readonly project?: string | undefined;
  readonly service?: string | undefined;
}

/** Sorts by engine, Compose project and service. Containers without a project come last. */
export function byProject<Container extends GroupedContainer>(
  containers: readonly Container[],
): Container[] {
  const compare = (a = '', b = '') => a.localeCompare(b, 'en', { numeric: true });
  return containers.toSorted(
    (a, b) =>
      compare(a.engine, b.engine) ||
      Number(!a.project) - Number(!b.project) ||
      compare(a.project, b.project) ||
      compare(a.service, b.service) ||
      compare(a.name, b.name),
  );
}

/** One titled group for each project of each engine. */
export function containerGroups<Container extends GroupedContainer>(
  containers: readonly Container[],
): [title: string, containers: readonly Container[]][] {
  const hasProjects = containers.some(({ project }) => project);
  const namesEngines = containers.some(({ engine = 'Docker' }) => engine !== 'Docker');
  const titleOf = ({ project, engine }: Container): string => {
    const others = hasProjects ? 'Other containers' : 'Containers';
    return `${project ? `Project ${project}` : others}${namesEngines ? ` (${engine})` : ''}`;
  };
  return [...grouped(byProject(containers), titleOf)];
}
