'use client';
import dynamic from 'next/dynamic';

// Only devices have these parts, so the page of a host does not load their scripts.
export const DeviceHeader = dynamic(() =>
  import('./device-header').then((module) => module.DeviceHeader),
);
export const PortTable = dynamic(() => import('./port-table').then((module) => module.PortTable));
