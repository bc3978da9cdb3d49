'use client';
import { useEffect, useRef } from 'react';
import { Button } from '@/app/_components/ui/button';
import { CodeLine } from '@/app/_components/ui/code-line';
import { DialogFooter } from '@/app/_components/ui/dialog';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { StatusIcon } from '@/app/_components/ui/status';
import { useNow } from '@/app/_lib/now';
import { formatExact, formatSeconds } from '@/common/base/format';
import { CONTAINER_LIMITS } from '@/common/fleet/container-agent';
import type { IssuedEnrolmentToken } from '@/common/fleet/enrolment';
import type { HostPermission } from '@/common/fleet/host-permissions';
import { AwaitedNodes } from './awaited-nodes';
import { LoopbackNotice } from './loopback-notice';

const WINDOWS_COMMANDS =
  '$o = "$env:ProgramFiles\\OpsBro\\opsbro.cmd"; & $o agent join; & $o agent service-install --wait 30s';

interface JoinStepsProps {
  readonly token: IssuedEnrolmentToken;
  readonly allow: readonly HostPermission[];
  /** Maximum token uses. */
  readonly usesMax: number;
  readonly onClose: () => void;
}

/** The install command, its explanation and alternatives, followed by the enrolling hosts. */
export function JoinSteps({ token, allow, usesMax, onClose }: JoinStepsProps) {
  const element = useRef<HTMLDivElement>(null);
  // The focused button unmounted with its form, so move focus to the top.
  useEffect(() => {
    element.current?.focus({ preventScroll: true });
    element.current?.scrollIntoView({ block: 'start' });
  }, []);
  return (
    <div ref={element} tabIndex={-1} className="flex flex-col gap-4 p-4 outline-none">
      <LoopbackNotice />
      <div className="flex flex-col gap-2">
        <p>Run this command on the new host as root or a user with sudo access:</p>
        <CodeLine wrapped text={token.oneLiner} copyLabel="Copy install command" />
        <Expiry expiresMs={token.expiresMs} usesMax={usesMax} />
      </div>
      <AwaitedNodes tokenId={token.tokenId} usesMax={usesMax} />
      <div className="flex flex-col">
        <Disclosure summary="What does it do?">
          <ol className="mt-1 mb-3 list-decimal space-y-1 pl-9 text-ink-2">
            <li>
              Downloads and runs a script from this server, whose key is pinned in the command.
            </li>
            <li>Checks for Node.js and, if it is missing, uses an agent build that includes it.</li>
            <li>Installs the agent in /usr/local/lib/opsbro and verifies all checksums.</li>
            <li>Generates the agent key and enrols the node with the join token.</li>
            {allow.length > 0 && (
              <li>Allows {allow.join(', ')} in the host's files under /etc/opsbro.</li>
            )}
            <li>Starts the agent as a systemd, OpenRC or init service.</li>
          </ol>
          <p className="mb-3 pl-6 text-ink-2">
            To uninstall, run <code className="font-mono">sudo opsbro agent uninstall</code>.
          </p>
        </Disclosure>
        <Disclosure summary="Docker Compose">
          <p className="mt-1 mb-2 text-ink-2">
            On a Linux host, save this as <code className="font-mono">compose.yaml</code> in a new
            directory and run <code className="font-mono">docker compose up --detach</code>. The
            container monitors its host, with access equivalent to root. {CONTAINER_LIMITS}
          </p>
          <div className="mb-3">
            <CodeLine wrapped text={token.composeFile} copyLabel="Copy Compose file" />
          </div>
          {allow.includes('logs') && (
            <p className="mb-3 text-ink-2">
              To allow logs, also run{' '}
              <code className="font-mono">docker compose exec agent opsbro agent allow logs</code>{' '}
              and restart the container.
            </p>
          )}
        </Disclosure>
        <Disclosure summary="Windows">
          <p className="mt-1 mb-2 text-ink-2">
            Install the agent's MSI (see Windows in the manual). Then run these commands in an
            elevated PowerShell, and paste the join string from the next section at the prompt:
          </p>
          <div className="mb-3">
            <CodeLine wrapped text={WINDOWS_COMMANDS} copyLabel="Copy Windows commands" />
          </div>
        </Disclosure>
        <Disclosure summary="Join manually with an installed agent">
          <p className="mt-1 mb-2 text-ink-2">
            Run <code className="font-mono">sudo opsbro agent join</code> on the host and paste this
            join string at the prompt:
          </p>
          <CodeLine wrapped text={token.joinString} copyLabel="Copy join string" />
          <p className="mt-2 text-ink-2">
            Then run <code className="font-mono">sudo opsbro agent service-install</code>, which
            detects systemd, OpenRC or init.
          </p>
          {allow.length > 0 && (
            <p className="mt-2 text-ink-2">
              A join string grants no permissions, so also run{' '}
              <code className="font-mono">sudo opsbro agent allow {allow.join(' ')}</code>.
            </p>
          )}
        </Disclosure>
      </div>
      <DialogFooter>
        <Button onClick={onClose}>Close</Button>
      </DialogFooter>
    </div>
  );
}

function Expiry({ expiresMs, usesMax }: { expiresMs: number; usesMax: number }) {
  const left = useNow((nowMs) => {
    const seconds = Math.floor((expiresMs - nowMs) / 1_000);
    return seconds <= 0 ? '' : formatSeconds(seconds < 120 ? seconds : seconds - (seconds % 60));
  });
  if (left === '') {
    return (
      <p className="flex items-start gap-2 text-warning">
        <StatusIcon kind="warning" className="mt-0.5" />
        This command has expired. Close the dialog and generate a new one.
      </p>
    );
  }
  return (
    <p className="text-small text-ink-3" title={formatExact(expiresMs)}>
      Valid for {usesMax === 1 ? 'one host' : `${usesMax} hosts`}; expires in {left}. The command
      contains a secret that is shown only once. Share it only with users allowed to add nodes.
    </p>
  );
}
