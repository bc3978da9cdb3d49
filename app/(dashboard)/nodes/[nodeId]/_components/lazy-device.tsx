'use client';
import { type ComponentProps, lazy, type ReactElement } from 'react';

// Only devices have these parts, so the page of a host does not load their scripts. When
// `next/dynamic` renders on the server, it preloads chunks that the build does not contain.
const Header = lazy(async () => ({ default: (await import('./device-header')).DeviceHeader }));
const Ports = lazy(async () => ({ default: (await import('./port-table')).PortTable }));

export function DeviceHeader(props: ComponentProps<typeof Header>): ReactElement {
  return <Header {...props} />;
}

export function PortTable(props: ComponentProps<typeof Ports>): ReactElement {
  return <Ports {...props} />;
}
