import { EngineAccessError } from '@/agent/collectors/containers/engine-api';
import { type Engine, socketFix } from '@/agent/collectors/containers/find-engines';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import type { ReadEngine } from './engine-data';
import type { EngineRegistry } from './engine-registry';
import { ENGINE_LIMIT_MS } from './read-engine';

/** An item of the check `docker.engines`. */
export type EngineStatus = {
  readonly name: string;
  readonly state: 'up' | 'down' | 'unknown';
  readonly text: string;
  /** It has containers that should keep running. */
  readonly is_expected: boolean;
};

/** Reads an engine that was found rather than configured. */
export async function readOtherEngine(
  context: CollectContext,
  registry: EngineRegistry,
  engine: Engine,
): Promise<{ status?: EngineStatus; reading?: ReadEngine }> {
  const { title: name } = engine;
  const statusOf = (state: EngineStatus['state'], text: string): EngineStatus => ({
    ...{ name, state, text: `${name} ${text}` },
    is_expected: registry.isExpected(engine),
  });
  if (engine.lacksSocket)
    return {
      status: statusOf('unknown', `runs containers, but has no API socket. ${socketFix(engine)}`),
    };
  try {
    const reading = await registry.read(
      context,
      engine,
      timeLimit(context.signal, ENGINE_LIMIT_MS),
    );
    const status = statusOf('up', `is up, version ${reading.version}`);
    return { status, reading: { ...reading, engine } };
  } catch (error) {
    if (!(error instanceof ServiceError || error instanceof EngineAccessError)) throw error;
    const failure = failureOf(error, registry.isExpected(engine));
    return failure === undefined ? {} : { status: statusOf(...failure) };
  }
}

function failureOf(
  error: ServiceError | EngineAccessError,
  isExpected: boolean,
): [state: EngineStatus['state'], text: string] | undefined {
  const kind = error instanceof ServiceError ? error.kind : 'broken';
  // A socket file outlives its engine. The check misses an engine that it expects.
  if (kind === 'absent') return undefined;
  if (kind === 'denied')
    return ['unknown', `cannot be read: ${error.message}. Run the agent as root`];
  return [isExpected ? 'down' : 'unknown', `is not responding: ${error.message}`];
}
