'use client';

import { createContext, type ReactNode, useContext } from 'react';
import type { Role } from '@/common/admin/user';

const RoleContext = createContext<Role>('viewer');

export function RoleProvider({ value, children }: { value: Role; children: ReactNode }) {
  return <RoleContext value={value}>{children}</RoleContext>;
}

/** Whether to offer controls that need the operator role. The server enforces it. */
export function useMayEdit(): boolean {
  return useContext(RoleContext) !== 'viewer';
}
