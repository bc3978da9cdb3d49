import type { ReportSink, SectionSink } from '@/agent/collectors/report-sink';
import { AppError } from '@/common/base/errors';
import type { DesiredApplier } from './desired-applier';
import type { Uplink, UplinkOptions } from './uplink';

const NOWHERE: ReportSink & SectionSink = {
  samples() {},
  status() {},
  facts() {},
  event() {},
  add() {},
};

/** A standalone agent's uplink. It discards reports, since no server will receive them. */
export function disabledUplink(
  { identity, clock }: UplinkOptions,
  applier: DesiredApplier,
): Uplink {
  const sinceMs = clock.wallMs();
  const outbox = { reports: 0, bytes: 0, oldestMs: null, droppedSamples: 0 };
  return {
    nodeId: identity.nodeId,
    publicKey: identity.publicKey,
    sink: NOWHERE,
    desired: applier.current,
    onDesired: (apply) => applier.onDesired(apply),
    onRequest() {},
    onResyncRequired() {},
    onResumed() {},
    rejectedChecks: () => new Map(),
    onKeyChanged() {},
    follow() {},
    setRelays() {},
    dialServer() {
      throw new AppError('CONFLICT', 'This agent has no server configured.');
    },
    status: () => ({
      serverUrl: null,
      state: 'off',
      reason: '',
      sinceMs,
      through: null,
      outbox,
      desiredRevision: applier.current.revision,
      clockSkewMs: null,
    }),
    async askAlerts() {
      throw new AppError('CONFLICT', 'This agent has no server configured.');
    },
    async retire() {
      throw new AppError('CONFLICT', 'This agent has no server configured.');
    },
    changeKey() {
      throw new AppError('CONFLICT', 'This agent has no server configured.');
    },
    start() {},
    async stop() {},
  };
}
