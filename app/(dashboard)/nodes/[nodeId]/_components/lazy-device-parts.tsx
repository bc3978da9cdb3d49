'use client';
import dynamic from 'next/dynamic';

// Loaded only for devices, to keep the page of a node small.

export const DeviceHeader = dynamic(() =>
  import('./device-header').then((module) => module.DeviceHeader),
);

export const PortTable = dynamic(() => import('./port-table').then((module) => module.PortTable));
