/**
 * A collector's declared output: a tree of metrics (numbers with a unit, stored as series) and
 * facts (current values only).
 */
import type { FactValue } from '@/common/base/fact';
import type { MetricKind, Unit } from '@/common/base/metric';
import type { Sample } from './report-sink';

/** One node of the tree. `Value` is the type that `collect` returns there. */
export interface Spec<Value = unknown> {
  readonly node: SpecNode;
  readonly optional?: true;
  /** Carries the type for the compiler; never set. */
  readonly value?: Value;
}

interface OptionalSpec<Value = unknown> extends Spec<Value> {
  readonly optional: true;
}

export type SpecNode =
  | MetricNode
  | { readonly is: 'fact'; readonly help: string }
  | { readonly is: 'each'; readonly label: string; readonly inner: Spec }
  | {
      readonly is: 'open';
      readonly known: Shape;
      readonly rest: Spec<number>;
      readonly reserved?: readonly string[];
    }
  | { readonly is: 'received'; readonly help: string }
  | { readonly is: 'group'; readonly inner: Shape };

export interface MetricNode {
  readonly is: 'metric';
  readonly kind: MetricKind;
  readonly unit: Unit;
  readonly help: string;
}

export interface Shape {
  readonly [key: string]: Spec;
}

type ValueIn<S> = S extends Spec<infer Value> ? Value : never;

type OptionalKeys<S extends Shape> = {
  [Key in keyof S]: S[Key] extends OptionalSpec ? Key : never;
}[keyof S];

/** What `collect` must return for a shape. */
export type ValuesOf<S extends Shape> = {
  readonly [Key in Exclude<keyof S, OptionalKeys<S>>]: ValueIn<S[Key]>;
} & {
  readonly [Key in OptionalKeys<S>]?: ValueIn<S[Key]> | undefined;
};

/** A number that goes up and down, such as memory in use or a rate per second. */
export function gauge(unit: Unit, help: string): Spec<number> {
  return { node: { is: 'metric', kind: 'gauge', unit, help } };
}

/** A number that only grows until the machine restarts, such as interrupts since boot. */
export function counter(unit: Unit, help: string): Spec<number> {
  return { node: { is: 'metric', kind: 'counter', unit, help } };
}

/** Inventory data, such as a name, version or list. Sent when it changes. */
export function fact<Value extends FactValue = string>(help: string): Spec<Value> {
  return { node: { is: 'fact', help } };
}

/** A branch with one entry for each device, interface, mount …; `label` names what the keys are. */
export function each<Value>(
  label: string,
  inner: Spec<Value>,
): Spec<{ readonly [key: string]: Value }> {
  return { node: { is: 'each', label, inner } };
}

/** A branch with a fixed set of keys. */
export function group<const S extends Shape>(inner: S): Spec<ValuesOf<S>> {
  return { node: { is: 'group', inner } };
}

/**
 * Known keys, plus any others that the kernel provides, each a metric like `rest`.
 * @param reserved prefixes that no key of the kernel has, so that a misspelt known key is found
 */
export function open<const S extends Shape>(
  known: S,
  rest: Spec<number>,
  reserved: readonly string[] = [],
): Spec<ValuesOf<S> & { readonly [key: string]: number | undefined }> {
  return { node: { is: 'open', known, rest, reserved } };
}

/** Series named by external senders. Their names start with this node's path. */
export interface Received {
  /** The current sample of each series, for expressions and display. */
  readonly current: readonly Sample[];
  /** New samples since the previous run, to be stored. A series may have several. */
  readonly updates: readonly Sample[];
}

/** @deprecated Use `Received`. */
export interface LegacyReceived {
  readonly standing: readonly Sample[];
  readonly news: readonly Sample[];
}

/** A branch whose metrics are not known beforehand, see `Received`. */
export function received(help: string): Spec<Received | LegacyReceived> {
  return { node: { is: 'received', help } };
}

/** May be absent (left out or `undefined`): older kernels, the first run of a rate, no swap. */
export function optional<Value>(inner: Spec<Value>): OptionalSpec<Value> {
  return { ...inner, optional: true };
}
