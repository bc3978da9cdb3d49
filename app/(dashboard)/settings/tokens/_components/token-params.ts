import { parseAsStringLiteral } from 'nuqs/server';

/** Token owner filter. Only admins can list all users' tokens. */
const WHOSE = ['me', 'everybody'] as const;

export const tokenParams = { of: parseAsStringLiteral(WHOSE).withDefault('me') };
