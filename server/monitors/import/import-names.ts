import { definitionProblem } from '@/common/base/definition-schema';
import { enteredMonitor, type MonitorDefinition } from '@/common/monitoring/monitor';
import { suggestedName } from '@/common/monitoring/monitor-label';

export interface NamedDefinition {
  readonly name: string;
  /** Null for an invalid file. */
  readonly definition: MonitorDefinition | null;
  /** What it was created as, if it has been edited since. */
  readonly original?: MonitorDefinition | null | undefined;
}

interface KnownMonitor extends NamedDefinition {
  readonly definition: MonitorDefinition;
}

const WITHOUT_TOKEN = 'without token ';

/** Recognises the monitors that exist, and names new ones. */
export class ImportNames {
  readonly #names: Set<string>;
  readonly #known = new Map<string, KnownMonitor>();

  constructor(existing: readonly NamedDefinition[]) {
    this.#names = new Set(existing.map(({ name }) => name));
    for (const { name, definition, original } of existing)
      if (definition !== null && original && original.type !== 'heartbeat')
        this.#known.set(identityOf(original), { name, definition });
    for (const { name, definition } of existing)
      if (definition !== null) this.#remember({ name, definition });
  }

  get size(): number {
    return this.#names.size;
  }

  /**
   * A monitor is known by its current or original title and target, and an imported heartbeat by
   * its URL. One without a former URL matches too, so that an import does not restore a revoked URL.
   */
  find(definition: MonitorDefinition): KnownMonitor | undefined {
    const [token, identity] = [tokenOf(definition), identityOf(definition)];
    if (token === undefined) return this.#known.get(identity);
    return this.#known.get(token) ?? this.#known.get(WITHOUT_TOKEN + identity);
  }

  /** @returns its name */
  add(definition: MonitorDefinition): string {
    const wanted = suggestedName(definition);
    let name = wanted;
    for (let suffix = 2; this.#names.has(name); suffix++) name = `${wanted}-${suffix}`;
    this.#names.add(name);
    this.#remember({ name, definition });
    return name;
  }

  #remember(monitor: KnownMonitor): void {
    const identity = identityOf(monitor.definition);
    this.#known.set(identity, monitor);
    this.#known.set(tokenOf(monitor.definition) ?? WITHOUT_TOKEN + identity, monitor);
  }
}

function tokenOf(definition: MonitorDefinition): string | undefined {
  return definition.type === 'heartbeat' ? definition.imported_token : undefined;
}

function identityOf(definition: MonitorDefinition): string {
  return JSON.stringify(
    ['type', 'title', 'target', 'record'].map((key) => Reflect.get(definition, key)),
  );
}

export function differingKey(
  keys: readonly string[],
  one: MonitorDefinition,
  other: MonitorDefinition,
): string | undefined {
  return keys.find((key) => String(Reflect.get(one, key)) !== String(Reflect.get(other, key)));
}

/** @throws {Error} with the first problem */
export function enteredDefinition(fields: Record<string, unknown>): MonitorDefinition {
  const defaults = fields.type === 'heartbeat' && { read_output: 'signals' };
  const parsed = enteredMonitor.safeParse({ ...defaults, ...fields });
  if (parsed.success) return parsed.data;
  throw new Error(definitionProblem(parsed.error, `a monitor of type ${fields.type}`).message);
}
