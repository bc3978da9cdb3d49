'use client';
import dynamic from 'next/dynamic';
import { useRouter } from 'next/navigation';
import { useHotkey, useHotkeyListener } from '@/app/_lib/hotkeys';
import { pause, pausedAtMs, resume } from '@/app/_lib/live-store';
import { useReauthRequested } from '@/app/_lib/reauth';
import { useIsSessionEnded } from '@/app/_lib/session-end';
import type { Role } from '@/common/admin/user';
import { PLACES, type Section } from './sections';
import { openShellWindow, useShellWindow } from './shell-window';

const Palette = dynamic(() => import('./palette').then(({ Palette }) => Palette), { ssr: false });
const CopyWindow = dynamic(() => import('./copy-window').then((module) => module.CopyWindow), {
  ssr: false,
});
const KeyList = dynamic(() => import('./key-list').then(({ KeyList }) => KeyList), { ssr: false });
const ReauthDialog = dynamic(
  () => import('../account/reauth-dialog').then((module) => module.ReauthDialog),
  { ssr: false },
);
const SessionEndedDialog = dynamic(
  () => import('../account/session-ended-dialog').then((module) => module.SessionEndedDialog),
  { ssr: false },
);

/** Global shortcuts and their dialogs. */
export function ShellWindows({ role, userId }: { role: Role; userId: string }) {
  const opened = useShellWindow();
  const proofWanted = useReauthRequested();
  const isSessionEnded = useIsSessionEnded();
  useHotkeyListener();
  useHotkey('mod+k', 'Search', () => openShellWindow('palette'));
  useHotkey('/', 'Filter this page', focusFilter);
  useHotkey('p', 'Pause or resume live updates', () =>
    pausedAtMs() === null ? pause() : resume(),
  );
  useHotkey('.', 'Copy as link, command, curl, TypeScript', () => openShellWindow('copy'));
  useHotkey('?', 'Show keyboard shortcuts', () => openShellWindow('keys'));
  return (
    <>
      {PLACES.map((section) => (
        <SectionKey key={section.href} section={section} />
      ))}
      {opened === 'palette' && <Palette role={role} />}
      {opened === 'copy' && <CopyWindow />}
      {opened === 'keys' && <KeyList />}
      {proofWanted && <ReauthDialog />}
      {isSessionEnded && <SessionEndedDialog userId={userId} />}
    </>
  );
}

function SectionKey({ section: { key, label, href } }: { section: Section }) {
  const router = useRouter();
  useHotkey(`g ${key}`, `Go to ${label}`, () => router.push(href));
  return null;
}

/** Focuses the `data-filter` element, or opens the palette if there is none. */
function focusFilter(): void {
  const filter = document.querySelector<HTMLElement>('[data-filter]');
  if (filter === null) openShellWindow('palette');
  else {
    filter.focus();
    if (filter instanceof HTMLInputElement) filter.select();
  }
}
