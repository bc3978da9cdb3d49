'use client';

import { createContext, type ReactNode, useContext } from 'react';
import type { Grant, User } from '@/common/admin/user';

type Rights = Pick<User, 'id' | 'role' | 'grants'>;

const RoleContext = createContext<Rights>({ id: '', role: 'viewer', grants: [] });

export function RoleProvider({ value, children }: { value: Rights; children: ReactNode }) {
  return <RoleContext value={value}>{children}</RoleContext>;
}

export function useRights(): Rights {
  return useContext(RoleContext);
}

/** Whether to offer controls that need the operator role. The server enforces it. */
export function useMayEdit(): boolean {
  return useRights().role !== 'viewer';
}

export function useHasGrant(grant: Grant): boolean {
  const { role, grants } = useRights();
  return role !== 'viewer' && grants.includes(grant);
}
