import { fileURLToPath } from 'node:url';
import type { NextConfig } from 'next';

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
  // A page is loaded on its first request, so unused pages take no memory.
  experimental: { preloadEntriesOnStart: false },
};

export default config;
