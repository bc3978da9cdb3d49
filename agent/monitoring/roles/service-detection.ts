import { z } from 'zod';
import {
  findEndpoints,
  type Listener,
  type SocketSigns,
} from '@/agent/collectors/sockets/listeners';
import type { DefinitionFile, Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { grouped } from '@/common/base/grouped';
import {
  type PackService,
  portNumber,
  portParameter,
  serviceName,
} from '@/common/base/pack-service';
import { PROBE_REQUESTS, probeRequest } from '@/common/base/probe-requests';
import { clipped } from '@/common/base/text';
import type { EvaluationContext } from '@/common/expression/frame';
import { toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import type { Language } from '@/common/expression/parser';
import { createPath, pathText } from '@/common/expression/path';
import type { RootScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import { ENDPOINTS_MAX, type ServiceEndpoint } from '@/common/fleet/service-members';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { DeclaredProbe } from '@/common/monitoring/service-probe';
import { type CompiledRole, compileRole } from './compiled-role';
import type { FoundStatus, RoleEntry } from './role-entry';
import { roleHealth } from './role-health';

export type DetectingPack = Pick<Pack, 'name' | 'parameters'> &
  Partial<Pick<Pack, 'manifest' | 'level' | 'directories'>>;

export type DetectedRole = Pick<RoleEntry, 'role' | 'checks' | 'parameters' | 'probes'> &
  FoundStatus;

export type ContextOf = (
  parameters: RootScope,
  reports: readonly CheckReport[],
) => EvaluationContext;

/** A pack's own service, on a node where its availability check has a result. */
export interface PresentService {
  readonly pack: DetectingPack;
  readonly service: PackService;
  readonly report: CheckReport;
}

/** One entry of a pack's `discovered_services`. */
const discoveredInstance = z.object({
  name: serviceName,
  address: z.union([z.ipv4(), z.ipv6()]).default('::'),
  port: portNumber.optional(),
  probe: z.string().optional().catch(undefined),
  /** Empty while it is healthy. */
  problem: z.string().default(''),
});

const DISCOVERED_MAX = 64;

/**
 * A failure removes a member before its alert, which waits for further attempts. One that still
 * listens gets a second attempt, because a busy host or agent can make a single query time out.
 */
export function withLatestState(report: CheckReport, isListening = false): CheckReport {
  const { soft, state } = report;
  if (soft === null || (isListening && state === 'ok' && soft.attempt === 1)) return report;
  return { ...report, state: soft.state };
}

/** Finds the services that packs declare, as roles. */
export class ServiceDetection {
  readonly #packs: readonly DetectingPack[];
  readonly #language: Language;
  /** Compiled on first use, because a node has few of the services. */
  readonly #roles = new Map<string, CompiledRole>();

  constructor(packs: readonly DetectingPack[], language: Language) {
    this.#packs = packs.filter(
      ({ manifest }) => manifest?.service ?? manifest?.discovered_services,
    );
    this.#language = language;
  }

  get isEmpty(): boolean {
    return this.#packs.length === 0;
  }

  /** @param reportOf undefined for a check that is not loaded or does not apply */
  present(reportOf: (id: string) => CheckReport | undefined): PresentService[] {
    return this.#packs.flatMap((pack) => {
      const service = pack.manifest?.service;
      const report = service && reportOf(`${pack.name}.${service.check}`);
      if (!service || !report || report.lastResultMs === null) return [];
      return { pack, service, report };
    });
  }

  /** Containers come last, so that a label replaces the pack's service of the same name. */
  async find(
    present: readonly PresentService[],
    listeners: readonly Listener[],
    contextOf: ContextOf,
  ): Promise<DetectedRole[]> {
    const found: DetectedRole[] = [];
    for (const one of present) found.push(await this.#evaluate(one, listeners, contextOf));
    found.push(...this.#packs.flatMap((pack) => this.#discover(pack, contextOf)));
    return [...new Map(found.map((one) => [one.role.definition.name, one])).values()];
  }

  async #evaluate(
    { pack, service, report: latest }: PresentService,
    listeners: readonly Listener[],
    contextOf: ContextOf,
  ): Promise<DetectedRole> {
    const state = pathText(createPath('checks', [pack.name, service.check, 'state']));
    const role = this.#compiled(pack, 'service', {
      name: service.name ?? pack.name,
      summary: latest.summary,
      condition: `{{${state}}} != 'critical'`,
    });
    const parameters = parameterScope(pack);
    const endpoints = findEndpoints(listeners, socketSigns(pack, service));
    const report = withLatestState(latest, endpoints.length > 0);
    const context = contextOf(parameters, [report]);
    const found = await roleHealth(role, context, [report]);
    // A service that listens must not be withdrawn because the agent's own login fails.
    const isUnknown = !['ok', 'warning', 'critical'].includes(report.state) && !endpoints.length;
    const reason = clipped(`${report.id} is ${report.state}: ${report.output}`, 1_024);
    const health = isUnknown ? ({ health: 'unknown', reason } as const) : found;
    const status = withoutRefusedClients({ endpoints, ...health }, service, context);
    const probes = declaredProbes(pack, service, status.endpoints ?? [], listeners);
    return { role, parameters, checks: [report.id], ...status, ...(probes && { probes }) };
  }

  #discover(pack: DetectingPack, contextOf: ContextOf): DetectedRole[] {
    const source = pack.manifest?.discovered_services;
    if (source === undefined) return [];
    const parameters = parameterScope(pack);
    const path = createPath('collector', source.split('.'));
    const list = contextOf(parameters, []).scope.lookup(path);
    const entries = list instanceof Missing ? [] : [toJson(list, new Meter())].flat();
    const instances = entries.flatMap((entry) => discoveredInstance.safeParse(entry).data ?? []);
    return [...grouped(instances, ({ name }) => name)]
      .slice(0, DISCOVERED_MAX)
      .map(([name, own]) => {
        const summary = `Found by the pack ${pack.name}`;
        const role = this.#compiled(pack, name, {
          name,
          summary,
          condition: `{{${pathText(path)}}}`,
        });
        return { role, parameters, checks: [], ...withProbe(statusOfInstances(own), own) };
      });
  }

  #compiled(
    { name: pack, level = 'core', directories }: DetectingPack,
    fileName: string,
    { name, summary, condition }: { name: string; summary: string; condition: string },
  ): CompiledRole {
    const key = `${pack} ${fileName} ${name} ${condition}`;
    const known = this.#roles.get(key);
    if (known !== undefined) return known;
    const path = `${directories?.[0]?.path ?? pack}/pack.yaml`;
    const document = { summary, healthy_if: condition };
    const file: DefinitionFile = {
      ...{ pack, name: fileName, level, path, document },
      root: undefined,
      at: () => path,
    };
    const compiled = compileRole(file, this.#language);
    const role = { ...compiled, definition: { ...compiled.definition, name: name.slice(0, 63) } };
    this.#roles.set(key, role);
    return role;
  }
}

/** A service that refuses other hosts is reachable only on loopback, wherever it listens. */
function withoutRefusedClients(
  status: FoundStatus,
  { loopback_only: source }: PackService,
  { scope }: EvaluationContext,
): FoundStatus {
  const reason = source && scope.lookup(createPath('collector', source.split('.')));
  const port = status.endpoints?.[0]?.port;
  if (typeof reason !== 'string' || reason === '' || port === undefined) return status;
  const endpoints = [{ address: '127.0.0.1', port }];
  return { ...status, endpoints, reason: status.reason || clipped(reason, 1_024) };
}

/** A proxy may forward any protocol, so HTTP is safe only on the ports that its pack names. */
function declaredProbes(
  pack: DetectingPack,
  service: PackService,
  endpoints: ServiceEndpoint[],
  listeners: readonly Listener[],
): DeclaredProbe[] | undefined {
  const { probe } = service;
  if (probe === undefined) return undefined;
  if (typeof probe === 'string') return [probeOn(probe, endpoints, socketSigns(pack, service))];
  return (['http', 'https'] as const).map((request) => {
    const signs = socketSigns(pack, { ...service, port: probe[request] ?? [] });
    const declared = listeners.filter(({ port }) => signs.ports.includes(port));
    return probeOn(request, findEndpoints(declared, signs), signs);
  });
}

function probeOn(
  request: DeclaredProbe['request'],
  endpoints: ServiceEndpoint[],
  { ports: [preferred] }: SocketSigns,
): DeclaredProbe {
  const isFallback = endpoints.some(({ port }) => port !== preferred);
  return { request, endpoints, ...(isFallback && { isFallback }) };
}

function socketSigns({ parameters }: DetectingPack, { port, programs }: PackService): SocketSigns {
  const ports = port.map((declared) => {
    const name = portParameter(declared);
    return Number(
      name === undefined ? declared : parameters.find((one) => one.name === name)?.value,
    );
  });
  return { ports, programs };
}

/** Of several instances, the lowest port is probed. An invalid request withdraws no member. */
function withProbe(
  status: FoundStatus,
  all: readonly z.output<typeof discoveredInstance>[],
): FoundStatus & Pick<RoleEntry, 'probes'> {
  const declaring = all.filter(({ probe, port }) => probe !== undefined && port !== undefined);
  const [first] = declaring.toSorted((one, other) => (one.port ?? 0) - (other.port ?? 0));
  if (first === undefined) return status;
  const request = probeRequest.safeParse(first.probe).data;
  if (request === undefined) {
    const reason = `it is not probed, because "${first.probe}" is not one of ${PROBE_REQUESTS.join(', ')}`;
    return { ...status, reason: status.reason || clipped(reason, 1_024) };
  }
  const endpoints = (status.endpoints ?? []).filter(({ port }) => port === first.port);
  return { ...status, probes: [{ request, endpoints }] };
}

/** The node serves on the ports of its healthy instances. */
function statusOfInstances(all: readonly z.output<typeof discoveredInstance>[]): FoundStatus {
  const healthy = all.filter(({ problem }) => problem === '');
  const endpoints = healthy
    .flatMap(({ address, port }) => (port === undefined ? [] : { address, port }))
    .sort((one, other) => one.port - other.port || one.address.localeCompare(other.address))
    .slice(0, ENDPOINTS_MAX);
  if (healthy.length > 0) return { health: 'passing', reason: '', endpoints };
  const reason = clipped([...new Set(all.map(({ problem }) => problem))].join('; '), 1_024);
  return { health: 'failing', reason, endpoints };
}
