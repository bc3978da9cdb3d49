import { z } from 'zod';
import {
  containerName,
  type ListedContainer,
  oneLine,
} from '@/agent/collectors/containers/engine-api';
import { serviceName } from '@/common/base/pack-service';
import { healthOf } from './container-metrics';

/** An entry of the pack's `discovered_services`. */
export type LabelledService = {
  readonly name: string;
  readonly address?: string;
  readonly port?: number;
  readonly probe?: string;
  readonly problem: string;
};

const NAME_LABEL = 'opsbro.service';
/** The port inside the container, for one that publishes several. */
const PORT_LABEL = 'opsbro.service.port';
/** The request that other nodes may safely send to that port. */
const PROBE_LABEL = 'opsbro.service.probe';

const publishedPort = z.object({
  IP: z.string().optional(),
  PrivatePort: z.int(),
  PublicPort: z.int().min(1),
  Type: z.literal('tcp'),
});

export function hasServiceLabel({ Labels }: ListedContainer): boolean {
  return typeof Labels?.[NAME_LABEL] === 'string';
}

/**
 * One entry for each address on which a labelled container publishes its port.
 * @param inspectedHealth by container ID, for an engine that does not list it
 */
export function labelledServices(
  listed: readonly ListedContainer[],
  inspectedHealth?: ReadonlyMap<string, string>,
): LabelledService[] {
  return listed.flatMap((container): LabelledService | LabelledService[] => {
    const label = container.Labels?.[NAME_LABEL];
    // A one-off container of Compose has the labels of its service.
    if (typeof label !== 'string' || container.Labels?.['com.docker.compose.oneoff'] === 'True')
      return [];
    const failure = (name: string, text: string): LabelledService => ({
      name,
      problem: `container ${containerName(container)} ${text}`,
    });
    if (!serviceName.safeParse(label).success) {
      const text = `has the invalid ${NAME_LABEL} "${oneLine(label, 70)}"; use lower-case letters, digits and -`;
      return failure('invalid-label', text);
    }
    const health = inspectedHealth?.get(container.Id) ?? healthOf(container);
    const found = stateProblem(container, health) ?? servicePorts(container);
    if (typeof found === 'string') return failure(label, found);
    const probe = container.Labels?.[PROBE_LABEL];
    return found.map(({ IP, PublicPort }) => ({
      name: label,
      address: IP || '0.0.0.0',
      port: PublicPort,
      ...(typeof probe === 'string' && { probe: oneLine(probe, 70) }),
      problem: '',
    }));
  });
}

function stateProblem(container: ListedContainer, health: string): string | undefined {
  if (container.State !== 'running') return `is ${container.State}`;
  return health === 'unhealthy' || health === 'starting' ? `is ${health}` : undefined;
}

/** @returns the bindings of its one service port, or why there is none */
function servicePorts({
  Ports,
  Labels,
}: ListedContainer): z.output<typeof publishedPort>[] | string {
  const published = [Ports].flat().flatMap((port) => publishedPort.safeParse(port).data ?? []);
  const wanted = Labels?.[PORT_LABEL];
  if (wanted !== undefined) {
    const selected = published.filter(({ PrivatePort }) => String(PrivatePort) === wanted);
    return selected.length > 0
      ? selected
      : `does not publish the TCP port in its label ${PORT_LABEL}`;
  }
  const { size } = new Set(published.map(({ PrivatePort }) => PrivatePort));
  if (size > 1) return `publishes several ports; select one with the label ${PORT_LABEL}`;
  return size === 1 ? published : 'publishes no TCP port';
}
