'use client';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { ZoneModule, ZoneRow } from '@/common/fleet/zone';

export type ZoneOperation =
  'on' | 'off' | `${ZoneModule}-${'on' | 'off'}` | 'rotate' | 'force' | 'remove';

interface ZoneOperationDialogProps {
  readonly zone: ZoneRow;
  readonly verb: ZoneOperation;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Confirms a zone operation. */
export function ZoneOperationDialog({ zone, verb, onDone, onClose }: ZoneOperationDialogProps) {
  const { name } = zone;
  const { title, does, harmless, words } = wordsOf(verb, zone);
  const run = useVerb(verb, name, onDone);
  return (
    <ConfirmDialog
      title={title}
      does={does}
      harmless={harmless}
      {...(harmless ? {} : { typedName: name })}
      busy={run.isPending}
      error={run.error}
      onConfirm={run.start}
      onClose={onClose}
    >
      {words}
    </ConfirmDialog>
  );
}

function useVerb(verb: ZoneOperation, name: string, onSuccess: () => void) {
  const { zones } = useTRPC();
  const gossip = useMutation(zones.switchGossip.mutationOptions({ onSuccess }));
  const dns = useMutation(zones.switchDns.mutationOptions({ onSuccess }));
  const raft = useMutation(zones.switchRaft.mutationOptions({ onSuccess }));
  const rotate = useMutation(zones.rotateKey.mutationOptions({ onSuccess }));
  const force = useMutation(zones.forceKey.mutationOptions({ onSuccess }));
  const remove = useMutation(zones.remove.mutationOptions({ onSuccess }));
  const starts: Readonly<Record<ZoneOperation, () => void>> = {
    on: () => gossip.mutate({ name, isOn: true }),
    off: () => gossip.mutate({ name, isOn: false }),
    'dns-on': () => dns.mutate({ name, isOn: true }),
    'dns-off': () => dns.mutate({ name, isOn: false }),
    'raft-on': () => raft.mutate({ name, isOn: true }),
    'raft-off': () => raft.mutate({ name, isOn: false }),
    rotate: () => rotate.mutate({ name }),
    force: () => force.mutate({ name }),
    remove: () => remove.mutate({ name }),
  };
  const all = [gossip, dns, raft, rotate, force, remove];
  return {
    start: starts[verb],
    isPending: all.some(({ isPending }) => isPending),
    error: all.find(({ error }) => error !== null)?.error?.message,
  };
}

interface OperationLabels {
  readonly title: string;
  readonly does: string;
  readonly harmless: boolean;
  readonly words: ReactNode;
}

function wordsOf(verb: ZoneOperation, zone: ZoneRow): OperationLabels {
  const { name } = zone;
  const gossipNote = zone.hasGossip ? '' : ' It also needs gossip, which is off in this zone.';
  switch (verb) {
    case 'on':
      return {
        title: `Enable gossip in ${name}`,
        does: 'Enable gossip',
        harmless: true,
        words: (
          <p>
            The server generates a key and sends it to {formatPlural(zone.nodes, 'node')} in this
            zone. The agents then listen on UDP and TCP port 6768, accept peers that have the key,
            and monitor each other. Local agent configuration takes precedence.
          </p>
        ),
      };
    case 'off':
      return {
        title: `Disable gossip in ${name}`,
        does: 'Disable gossip',
        harmless: false,
        words: (
          <p>
            Agents discard the zone key and stop monitoring each other. Agents that reach this
            server only through a relay stop reporting until gossip is enabled again. DNS answers
            and Raft depend on gossip.
          </p>
        ),
      };
    case 'dns-on':
      return {
        title: `Enable DNS in ${name}`,
        does: 'Enable DNS',
        harmless: true,
        words: (
          <p>
            Each agent answers for the domain opsbro on 127.0.0.1, port 6766, unless its own
            configuration differs. To resolve these names through systemd-resolved, run{' '}
            <code className="font-mono">opsbro agent dns-connect</code> on a host.{gossipNote}
          </p>
        ),
      };
    case 'dns-off':
      return {
        title: `Disable DNS in ${name}`,
        does: 'Disable DNS',
        harmless: false,
        words: (
          <p>
            OpsBro names and Prometheus service discovery stop working, except on hosts that set
            dns.enabled themselves.
          </p>
        ),
      };
    case 'raft-on':
      return {
        title: `Enable Raft in ${name}`,
        does: 'Enable Raft',
        harmless: true,
        words: (
          <p>
            Raft provides locks and jobs that run once per zone. An existing cluster is kept;
            otherwise the three oldest nodes create one. Voters that leave or fail are replaced
            automatically. A host’s own raft.enabled takes precedence.{gossipNote}
          </p>
        ),
      };
    case 'raft-off':
      return {
        title: `Disable Raft in ${name}`,
        does: 'Disable Raft',
        harmless: false,
        words: (
          <p>
            Commands that hold a lock are stopped, and jobs that run once per zone no longer run.
            Hosts that set raft.enabled themselves continue only if they include a majority of the
            voters. The Raft data is kept for when you enable it again.
          </p>
        ),
      };
    case 'rotate':
      return {
        title: `Rotate key for ${name}`,
        does: 'Rotate key',
        harmless: true,
        words: (
          <p>
            The new key is sent to all reporting nodes and activated once they confirm it. The old
            key is retired when all have switched. Gossip is not interrupted, and offline nodes
            fetch the key when they reconnect.
          </p>
        ),
      };
    case 'force':
      return {
        title: `Force key rotation in ${name}`,
        does: 'Force next step',
        harmless: false,
        words: (
          <p>
            {formatPlural(zone.change?.awaited ?? 0, 'node has', 'nodes have')} not confirmed this
            step and will be unable to gossip until the key is fetched from this server.
          </p>
        ),
      };
    case 'remove':
      return {
        title: `Remove ${name}`,
        does: 'Remove zone',
        harmless: false,
        words: (
          <p>
            The zone’s keys and pack secrets will also be deleted. This cannot be undone. Move all
            nodes and subzones out first.
          </p>
        ),
      };
  }
}
