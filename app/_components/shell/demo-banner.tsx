'use client';
import { useMutation } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { ChevronDown } from 'lucide-react';
import Link from 'next/link';
import { Fragment, useState } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { Demonstration } from '@/common/admin/demonstration';
import type { Role } from '@/common/admin/user';
import { Menu, MenuItem } from '../ui/menu';

const LINK = 'text-accent underline';

interface DemoBannerProps {
  readonly first: Demonstration;
  readonly role: Role;
}

/** Shows the demo's scenario and controls on every page. */
export function DemoBanner({ first, role }: DemoBannerProps) {
  const trpc = useTRPC();
  const [shown, show] = useState<Demonstration | null>(first);
  useSubscription(trpc.demo.watch.subscriptionOptions(undefined, { onData: show }));
  if (shown === null) return null;
  const { agents, siteUrl, isPlaying, happening } = shown;
  return (
    <aside
      aria-label="Demo"
      className="flex items-center gap-3 border-b border-line bg-surface px-4 py-1.5 text-small text-ink-2 sm:px-6"
    >
      <p className="min-w-0 flex-1">
        <span className="font-medium text-ink">Demo:</span> {agents} agents on this host
        {siteUrl !== undefined && (
          <>
            {' '}
            run{' '}
            <a href={siteUrl} target="_blank" rel="noreferrer" className={LINK}>
              a shop
            </a>
          </>
        )}
        . {isPlaying && 'Automatic failures are on. '}
        {happening.length > 0 ? (
          <Happening happening={happening} />
        ) : (
          role !== 'viewer' && 'Use Simulate to cause a failure.'
        )}
      </p>
      {role !== 'viewer' && shown.incidents.length > 0 && <DemoMenu shown={shown} />}
    </aside>
  );
}

/** Describes the current demo event. */
function Happening({ happening }: Pick<Demonstration, 'happening'>) {
  return (
    <span className="text-ink">
      {happening.map(({ nodeId, name, words, link }) => (
        <Fragment key={`${nodeId} ${words}`}>
          {nodeId === null ? (
            name.charAt(0).toUpperCase() + name.slice(1)
          ) : (
            <Link href={`/nodes/${nodeId}`} prefetch={false} className={LINK}>
              {name}
            </Link>
          )}{' '}
          {words}.{' '}
          {link !== undefined && (
            <Link href={link.path} prefetch={false} className={`${LINK} mr-2 font-medium`}>
              {link.label}
            </Link>
          )}
        </Fragment>
      ))}
    </span>
  );
}

function DemoMenu({ shown: { incidents, isPlaying } }: { shown: Demonstration }) {
  const trpc = useTRPC();
  const { mutate } = useMutation(trpc.demo.trigger.mutationOptions());
  return (
    <Menu
      label="Simulate a failure"
      button={
        <>
          Simulate <ChevronDown aria-hidden className="size-3.5" strokeWidth={2} />
        </>
      }
      buttonClassName="touch-target inline-flex h-7 items-center gap-1 rounded-md px-2 font-medium text-ink-2 transition-colors hover:bg-hover hover:text-ink"
    >
      {incidents.map(({ name, title }) => (
        <MenuItem key={name} onSelect={() => mutate({ cause: name })}>
          {title}
        </MenuItem>
      ))}
      <hr className="my-1 border-line" />
      <MenuItem onSelect={() => mutate({ isPlaying: !isPlaying })}>
        {isPlaying ? 'Turn off automatic failures' : 'Turn on automatic failures'}
      </MenuItem>
    </Menu>
  );
}
