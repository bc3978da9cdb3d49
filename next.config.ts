import { fileURLToPath } from 'node:url';
import type { NextConfig } from 'next';

const isBuild = process.env.NODE_ENV === 'production';

/** With their current addresses. The query is passed on, and browsers keep the fragment. */
const FORMER_ADDRESSES = {
  '/timeline': '/history',
  '/timeline/changes': '/history?view=compare',
  '/history/changes': '/history?view=compare',
  '/nodes/compare': '/history?view=compare',
  '/alerts/history': '/history?kind=alerts',
  '/nodes/:node/timeline': '/nodes/:node/history',
  '/packs/revisions': '/deployments',
  '/settings/channels': '/alerts/channels',
  '/settings/routing': '/alerts/routing',
  '/settings/about': '/settings/health',
  '/settings/zones': '/cluster',
  '/nodes/roles': '/cluster/services',
  '/nodes/roles/:role': '/cluster/services/:role',
  '/nodes/topology': '/cluster?part=topology',
  '/packs/kv': '/cluster?part=keys',
  '/cluster/zones': '/cluster',
  '/cluster/topology': '/cluster?part=topology',
  '/cluster/keys': '/cluster?part=keys',
  '/cluster/locks': '/cluster?part=locks',
  '/cluster/files': '/cluster?part=files',
  '/nodes/:node/dashboards': '/nodes/:node',
  '/nodes/:node/processes': '/nodes/:node/workloads',
  '/nodes/:node/services': '/nodes/:node/workloads',
  '/nodes/:node/containers': '/nodes/:node/workloads',
  '/nodes/:node/collectors': '/nodes/:node/agent?part=collectors',
  '/nodes/:node/facts': '/nodes/:node/agent?part=facts',
  '/nodes/:node/config': '/nodes/:node/agent?part=config',
  '/nodes/:node/cluster': '/nodes/:node/agent?part=cluster',
};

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
  redirects: async () => [
    ...Object.entries(FORMER_ADDRESSES).map(([source, destination]) => ({
      // `/nodes/groups/cluster` is the page of a group.
      source: source.replace(':node', ':node((?!groups/)[^/]+)'),
      destination,
      permanent: true,
    })),
    // These pages showed a past time.
    ...['/', '/nodes'].map((source) => ({
      source,
      has: [{ type: 'query' as const, key: 'at' }],
      destination: '/history?view=compare',
      permanent: true,
    })),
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
