'use client';
import dynamic from 'next/dynamic';

/** Only the demo shows it, so other installations do not load its script. */
export const DemoBanner = dynamic(() =>
  import('./demo-banner').then((module) => module.DemoBanner),
);
