'use client';
import { createContext, type ReactElement, type ReactNode, useContext } from 'react';
import {
  DEFAULT_INSTALLATION,
  hostCommand,
  type InstallationFacts,
} from '@/common/admin/installation';

const InstallationContext = createContext<InstallationFacts>({
  kind: DEFAULT_INSTALLATION,
  hasLoopbackUrl: false,
});

interface InstallationProviderProps {
  readonly value: InstallationFacts;
  readonly children: ReactNode;
}

export function InstallationProvider({ value, children }: InstallationProviderProps): ReactElement {
  return <InstallationContext value={value}>{children}</InstallationContext>;
}

/** How the server runs, for advice that names a command. */
export function useInstallation(): InstallationFacts {
  return useContext(InstallationContext);
}

/** An `opsbro` command as it is typed on the server host. */
export function useHostCommand(command: string): string {
  return hostCommand(useInstallation().kind, command);
}
