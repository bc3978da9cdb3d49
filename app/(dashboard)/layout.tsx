import Link from 'next/link';
import type { ReactNode } from 'react';
import { RoleProvider } from '@/app/_lib/role';
import { SummaryProvider } from '../_components/problem-summary';
import { CopyPageButton } from '../_components/shell/copy-page-button';
import { HealthLink } from '../_components/shell/health-link';
import { DemoBanner } from '../_components/shell/lazy-demo-banner';
import { LiveBanner } from '../_components/shell/live-banner';
import { LiveSwitch } from '../_components/shell/live-switch';
import { Logo } from '../_components/shell/logo';
import { BottomNavigation, SideNavigation } from '../_components/shell/navigation';
import { PaletteButton } from '../_components/shell/palette-button';
import { SampleStoreBanner } from '../_components/shell/sample-store-banner';
import { ShellWindows } from '../_components/shell/shell-windows';
import { UserMenu } from '../_components/shell/user-menu';
import { currentUser } from '../_lib/current-user';
import { serverApi } from '../_lib/server-api';

/** App shell for signed-in users. */
export default async function DashboardLayout({ children }: { children: ReactNode }) {
  const user = await currentUser();
  // Omit the shell. The page redirects to the login because it knows the return path.
  if (user === undefined) return children;
  const api = await serverApi();
  const [demonstration, summary] = await Promise.all([api.demo.show(), api.alerts.summary()]);
  return (
    <SummaryProvider first={summary}>
      <div className="flex min-h-dvh flex-col kiosk:block print:block print:min-h-0 md:grid md:grid-cols-[13rem_minmax(0,1fr)]">
        <a
          href="#content"
          className="sr-only z-50 rounded-md bg-raised px-3 py-2 shadow-raised focus:not-sr-only focus:fixed focus:top-2 focus:left-2"
        >
          Skip to content
        </a>
        <div className="sticky top-0 hidden h-dvh flex-col border-r border-line px-3 pt-2.5 pb-3 md:flex kiosk:hidden print:hidden">
          <SideNavigation />
        </div>
        <div className="flex min-w-0 flex-1 flex-col">
          <header className="sticky top-0 z-20 flex h-14 items-center gap-1 border-b border-line bg-canvas/90 px-4 backdrop-blur-sm sm:px-6 kiosk:hidden print:hidden">
            <Link
              href="/"
              prefetch={false}
              className="touch-target mr-1 rounded-md md:hidden"
              aria-label="OpsBro, Overview"
            >
              <Logo />
            </Link>
            <PaletteButton />
            <div className="ml-auto flex items-center gap-1">
              <CopyPageButton />
              <LiveSwitch />
              <HealthLink />
              <span className="ml-1">
                <UserMenu user={user} />
              </span>
            </div>
          </header>
          <div className="contents print:hidden">
            <LiveBanner />
            <SampleStoreBanner />
            {demonstration !== null && <DemoBanner first={demonstration} role={user.role} />}
          </div>
          <main
            id="content"
            tabIndex={-1}
            className="flex flex-1 flex-col gap-4 px-4 py-4 md:gap-5 md:py-5 focus-visible:outline-none sm:px-6 print:p-0"
          >
            <RoleProvider value={{ id: user.id, role: user.role, grants: user.grants }}>
              {children}
            </RoleProvider>
          </main>
          <BottomNavigation />
        </div>
        <ShellWindows role={user.role} userId={user.id} />
      </div>
    </SummaryProvider>
  );
}
