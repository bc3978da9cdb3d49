import type { NodeDetail } from './node';

/** What another tool needs to select a node and connect to it. */
export type InventoryNode = Pick<
  NodeDetail,
  | 'id'
  | 'name'
  | 'hostname'
  | 'zone'
  | 'groups'
  | 'memberOf'
  | 'addresses'
  | 'lastAddress'
  | 'os'
  | 'agentVersion'
  | 'health'
>;
