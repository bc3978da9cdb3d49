import { onTestFinished } from 'vitest';
import { NO_AGENT } from '@/agent/collectors/agent-view';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { flatten } from '@/agent/collectors/flatten';
import type { Host } from '@/agent/collectors/host';
import { OpenResources } from '@/agent/collectors/open-resources';
import { createRates } from '@/agent/collectors/rate';
import { createSystemHost } from '@/agent/collectors/system-host';
import { systemClock } from '@/common/node/system-clock';
import docker from '@/packs/docker/collectors/docker';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import type { DockerEngine } from '../../support/docker-engine';
import { packParameters, shippedPack } from '../../support/pack-parameters';

/** The files, processes and sockets of an engine's namespaces. */
function hostOf({ root }: DockerEngine): Host {
  const host = createSystemHost(systemClock);
  const at = (path: string) => `${root}${path}`;
  return {
    ...host,
    exists: (path) => host.exists(at(path)),
    list: (path) => host.list(at(path)),
    tryText: (path) => host.tryText(at(path)),
    readLink: (path) => host.readLink(at(path)),
    openSocket: (path, uid) => host.openSocket(at(path), uid),
  };
}

/** The docker collector on a real engine, and its checks on a fake clock. */
export class ContainerRig {
  readonly checks = new RunningChecks(shippedPack('docker'));
  readonly host: Host;
  /** Added to the agent's clock. */
  aheadMs = 0;
  data;
  outcome;
  #elapsedMs = 0;
  #kept = new OpenResources();
  readonly #memory = new CollectorMemory();
  readonly #rates = createRates();
  readonly #parameters;

  constructor(engine: DockerEngine, parameters = {}) {
    const host = hostOf(engine);
    this.host = {
      ...host,
      nowMs: () => host.nowMs() + this.#elapsedMs,
      wallMs: () => host.wallMs() + this.aheadMs,
    };
    this.#parameters = packParameters('docker', { socket: engine.socket, ...parameters });
    onTestFinished(() => this.#kept.close());
  }

  restart(): void {
    this.#kept.close();
    this.#kept = new OpenResources();
    this.checks.restart();
  }

  /** @returns the state changes of items, sorted */
  async run(times = 1): Promise<string[]> {
    const changes: string[] = [];
    for (let count = 0; count < times; count++) {
      this.#elapsedMs += 30_000;
      this.#rates.begin(this.host.nowMs());
      this.#kept.begin();
      this.outcome = await docker.collect({
        ...{ host: this.host, parameters: this.#parameters, memory: this.#memory },
        ...{ groups: new Set(), rate: this.#rates.rate, keep: this.#kept.keep, agent: NO_AGENT },
        signal: new AbortController().signal,
      });
      this.#kept.end();
      this.data = this.outcome.data;
      if (this.data) flatten('docker', docker.shape, this.data);
      this.checks.data = { docker: this.data ?? this.outcome.kind };
      changes.push(...(await this.checks.collect()));
    }
    return changes.sort();
  }

  /** The items with a problem, and their outputs. */
  problems(check = 'containers'): Record<string, string> {
    const { items = [] } = this.checks.runner.report(`docker.${check}`);
    return Object.fromEntries(
      items
        .filter(({ state }) => state !== 'ok' && state !== 'pending')
        .map(({ name, state, output }) => [name, `${state}: ${output}`]),
    );
  }
}
