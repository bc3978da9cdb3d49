/** The source of series that rules write. Unlike other sources, it adds no `node` label. */
export const RULE_SOURCE = { id: 'rules', name: 'rules' } as const;
