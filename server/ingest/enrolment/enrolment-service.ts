import { randomBytes } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { isUrl } from '@/common/base/parse-url';
import type {
  EnrolmentTokenRow,
  IssuedEnrolmentToken,
  NewEnrolmentToken,
  ServerKeysView,
  TlsView,
} from '@/common/fleet/enrolment';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { signerOfSeed } from '@/common/node/ed25519';
import { composeFile } from '@/common/protocol/compose-file';
import { installCommand } from '@/common/protocol/install-command';
import { formatJoinString } from '@/common/protocol/join-string';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { Database } from '@/server/db/database';
import type { AuthoriseNodeChanges } from '@/server/fleet/nodes/node-change';
import { addZone } from '@/server/fleet/zones/zone-store';
import type { Actor } from '@/server/platform/actor';
import { parseAddressRange } from '@/server/platform/address-range';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { isLoopbackHost } from '@/server/platform/loopback';
import { addToken, listTokens, revokeToken, type TokenRow } from './enrolment-token-store';
import { type EnrolmentFilter, watchEnrolment } from './watch-enrolment';

export interface EnrolmentServiceDeps {
  readonly database: Database;
  readonly identity: ServerIdentity;
  readonly authoriseNodeChanges: AuthoriseNodeChanges;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
  /** The server's public URL, such as `https://ops.example.org:7788`. */
  readonly origin: string;
  readonly tls: () => TlsView;
}

/** Manages join tokens and server keys. */
export function createEnrolmentService(deps: EnrolmentServiceDeps) {
  return { ...tokensOf(deps), ...keysOf(deps) };
}

function tokensOf(deps: EnrolmentServiceDeps) {
  const { database, audit, clock } = deps;

  return {
    async tokens(): Promise<readonly EnrolmentTokenRow[]> {
      const nowMs = clock.wallMs();
      return (await listTokens(database)).map((token) => tokenView(token, nowMs));
    },

    /** @throws {AppError} INVALID for a malformed address range */
    async create(wanted: NewEnrolmentToken, by: Actor): Promise<IssuedEnrolmentToken> {
      checkRange(wanted.addressRange);
      const seed = new Uint8Array(randomBytes(32));
      const now = clock.wallMs();
      const { expiresInMs, groups, reachedAt, allow, connectDns, ...rest } = wanted;
      const token = {
        ...rest,
        id: newTokenId(),
        groups: [...new Set(groups)].sort(),
        publicKey: signerOfSeed(seed).publicKey,
        createdById: by.user.id,
        createdByName: by.user.name,
        createdAt: new Date(now),
        expiresAt: new Date(now + expiresInMs),
      };
      await database.transaction(async (sql) => {
        const change = { zone: DEFAULT_ZONE, newZone: token.zone || DEFAULT_ZONE, groups };
        await deps.authoriseNodeChanges(sql, [change], by);
        if (token.zone !== '') {
          await addZone(sql, { name: token.zone, note: '', parent: null }, now);
        }
        await addToken(sql, token);
        const { note, usesMax, zone, addressRange, needsApproval } = wanted;
        const after = { note, usesMax, groups, zone, addressRange, needsApproval, allow };
        await audit.record(sql, {
          by,
          action: 'enrolment-token.create',
          target: `enrolment-token:${token.id}`,
          targetName: note,
          after: { ...after, expiresAt: token.expiresAt.toISOString() },
        });
      });
      return issued(deps, { ...token, seed, reachedAt, allow, connectDns });
    },

    /** @throws {AppError} NOT_FOUND */
    async revokeToken(tokenId: string, by: Actor): Promise<void> {
      await database.transaction(async (sql) => {
        const token = await revokeToken(sql, tokenId, new Date(clock.wallMs()));
        if (token === undefined) {
          throw new AppError('NOT_FOUND', 'Token not found or already revoked.');
        }
        await audit.record(sql, {
          by,
          action: 'enrolment-token.revoke',
          target: `enrolment-token:${tokenId}`,
          targetName: token.note,
        });
      });
    },

    watch: (wanted: EnrolmentFilter, signal: AbortSignal | undefined) =>
      watchEnrolment(deps, wanted, signal),
  };
}

function keysOf({ database, identity, bus, tls }: EnrolmentServiceDeps) {
  return {
    async keys(): Promise<ServerKeysView> {
      const { fingerprint } = identity;
      const keys = await identity.keys();
      const newest = keys.at(-1)?.createdMs ?? 0;
      const agentsOnOldKey =
        keys.length < 2
          ? 0
          : await database.prisma.node.count({
              where: { admission: 'active', sessionAt: { lt: new Date(newest) } },
            });
      return {
        fingerprint,
        keys: keys.map(({ id, isRetired, createdMs }) => ({
          id,
          fingerprint: id,
          state: isRetired ? 'retired' : id === fingerprint ? 'current' : 'active',
          createdMs,
        })),
        tls: tls(),
        agentsOnOldKey,
      };
    },

    /** Connected agents reconnect immediately to learn the new key. */
    async rotateServerKey(by: Actor): Promise<void> {
      for (const entry of await identity.rotate(by)) bus.publish({ kind: 'timeline', entry });
      const nodes = await database.prisma.node.findMany({ select: { id: true } });
      const reason = 'the server has a new key';
      for (const { id } of nodes) {
        bus.publish({ kind: 'agent-session', nodeId: id, holder: '', reason });
      }
    },

    retireServerKey: (keyId: string, by: Actor) => identity.retire(keyId, by),
  };
}

/** Builds the join string and install command. The seed is not stored anywhere else. */
function issued(
  { identity, origin, tls }: EnrolmentServiceDeps,
  token: {
    readonly id: string;
    readonly seed: Uint8Array<ArrayBuffer>;
    readonly expiresAt: Date;
    readonly reachedAt: string | undefined;
    readonly allow: NewEnrolmentToken['allow'];
    readonly connectDns: boolean | undefined;
  },
): IssuedEnrolmentToken {
  const { id: tokenId, seed, reachedAt, allow, connectDns } = token;
  const place = reachedAt === undefined ? origin : withHost(origin, reachedAt);
  const { fingerprint } = identity;
  const joinString = formatJoinString({ tokenId, seed, fingerprint, ...hostOf(place) });
  const { mode, spkiPin } = tls();
  const pin = mode === 'own' ? spkiPin : null;
  return {
    tokenId,
    joinString,
    oneLiner: installCommand({ origin: place, spkiPin: pin, joinString, allow, connectDns }),
    composeFile: composeFile({ origin: place, spkiPin: pin, joinString }),
    expiresMs: token.expiresAt.getTime(),
  };
}

function tokenView(token: TokenRow, nowMs: number): EnrolmentTokenRow {
  const { id, note, uses, usesMax, groups, zone, addressRange, needsApproval } = token;
  return {
    id,
    note,
    uses,
    usesMax,
    groups,
    zone,
    addressRange,
    needsApproval,
    createdMs: token.createdAt.getTime(),
    createdBy: token.createdByName,
    expiresMs: token.expiresAt.getTime(),
    revoked: token.revokedAt !== null,
    state: stateOf(token, nowMs),
  };
}

function stateOf(token: TokenRow, nowMs: number): EnrolmentTokenRow['state'] {
  if (token.revokedAt !== null) return 'revoked';
  if (token.uses >= token.usesMax) return 'used';
  return token.expiresAt.getTime() <= nowMs ? 'expired' : 'open';
}

function checkRange(text: string): void {
  if (text === '' || parseAddressRange(text) !== undefined) return;
  throw new AppError(
    'INVALID',
    `Invalid address range ${JSON.stringify(text)}. Expected a range such as 10.0.0.0/8, or one address.`,
  );
}

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';

/** 80 bits in lower-case base32. */
function newTokenId(): string {
  return Array.from(randomBytes(16), (byte) => ALPHABET.charAt(byte & 31)).join('');
}

/**
 * The host name in the user's request is the best guess for agents too, unless the user connects
 * locally or through a tunnel.
 */
function withHost(origin: string, host: string): string {
  const url = `${new URL(origin).protocol}//${host}`;
  if (!isUrl(url) || isLoopbackHost(plainHost(new URL(url)))) return origin;
  return new URL(url).origin;
}

/** Without the brackets of IPv6. */
function plainHost({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, '');
}

function hostOf(origin: string): { readonly host: string; readonly port: number } {
  const url = new URL(origin);
  const { port, protocol } = url;
  const usual = protocol === 'https:' ? 443 : 80;
  return { host: plainHost(url), port: port === '' ? usual : Number(port) };
}
