import type { Metadata, Viewport } from 'next';
import { headers } from 'next/headers';
import type { ReactNode } from 'react';
import { runtime } from '@/server/api/services';
import './globals.css';
import { InstallationProvider } from './_lib/installation';
import { Providers } from './_lib/providers';
import { THEME_SCRIPT } from './_lib/theme';

export const metadata: Metadata = {
  title: { default: 'OpsBro', template: '%s · OpsBro' },
  description: 'Monitoring, service discovery and compliance for your hosts.',
  icons: { icon: [{ url: '/favicon.svg', type: 'image/svg+xml' }] },
  robots: { index: false, follow: false },
};

export const viewport: Viewport = {
  width: 'device-width',
  initialScale: 1,
  viewportFit: 'cover',
  themeColor: [
    { media: '(prefers-color-scheme: light)', color: '#f6f7f8' },
    { media: '(prefers-color-scheme: dark)', color: '#0f1216' },
  ],
};

export default async function RootLayout({ children }: { children: ReactNode }) {
  const nonce = (await headers()).get('x-nonce') ?? undefined;
  return (
    // The script sets the theme before hydration, and browsers hide a nonce after parsing it.
    <html lang="en" suppressHydrationWarning>
      <head>
        <script nonce={nonce} suppressHydrationWarning>
          {THEME_SCRIPT}
        </script>
      </head>
      <body>
        <InstallationProvider value={runtime().services.installation}>
          <Providers serverNowMs={Date.now()}>{children}</Providers>
        </InstallationProvider>
      </body>
    </html>
  );
}
