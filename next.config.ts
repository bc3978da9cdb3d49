import { fileURLToPath } from 'node:url';
import type { NextConfig } from 'next';

const isBuild = process.env.NODE_ENV === 'production';

const config: NextConfig = {
  agentRules: false,
  poweredByHeader: false,
  reactStrictMode: true,
  devIndicators: false,
  // Hot reload accepts only localhost by default, but the launcher prints this address.
  allowedDevOrigins: ['127.0.0.1'],
  // CI checks types, so a first start does not have to wait for that.
  typescript: { ignoreBuildErrors: true },
  // Ignores the lock file of a project that contains this checkout.
  turbopack: { root: fileURLToPath(new URL('.', import.meta.url)) },
  // Pages use only SVG images, so the optimizer and its route are disabled.
  images: { unoptimized: true },
  // Browsers request this path while a navigation replaces the icon link.
  rewrites: async () => [{ source: '/favicon.ico', destination: '/favicon.svg' }],
  // Former addresses. The query is passed on, and browsers keep the fragment.
  redirects: async () => [
    { source: '/settings/channels', destination: '/alerts/channels', permanent: true },
    { source: '/settings/routing', destination: '/alerts/routing', permanent: true },
    { source: '/nodes/roles', destination: '/cluster/services', permanent: true },
    { source: '/nodes/roles/:role', destination: '/cluster/services/:role', permanent: true },
    { source: '/nodes/topology', destination: '/cluster/topology', permanent: true },
    { source: '/settings/zones', destination: '/cluster/zones', permanent: true },
    { source: '/packs/revisions', destination: '/deployments', permanent: true },
    { source: '/timeline/:path*', destination: '/history/:path*', permanent: true },
    { source: '/nodes/:node/timeline', destination: '/nodes/:node/history', permanent: true },
    { source: '/packs/kv', destination: '/cluster/keys', permanent: true },
  ],
  // Through the package's index, every icon would be compiled three times to use a hundred.
  modularizeImports: { 'lucide-react': { transform: 'lucide-react/icons/{{kebabCase member}}' } },
  experimental: {
    // A page is loaded on its first request, so unused pages take no memory.
    preloadEntriesOnStart: false,
    // Only development reads source maps.
    turbopackSourceMaps: !isBuild,
    turbopackInputSourceMaps: !isBuild,
    // Writing the cache takes seconds and 100 MB, which pays only in a checkout that is rebuilt.
    turbopackFileSystemCacheForBuild: process.env.IS_FIRST_BUILD !== 'true',
  },
};

export default config;
