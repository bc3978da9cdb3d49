import type { MemberMetadata } from '@/common/fleet/member';
import {
  type AnnouncedService,
  ENDPOINTS_MAX,
  SERVICE_HEALTHS,
} from '@/common/fleet/service-members';
import { type ByteReader, Malformed } from './byte-reader';
import type { ByteWriter } from './byte-writer';

type ServiceFields = Pick<MemberMetadata, 'services' | 'isRestarting'>;

const IS_RESTARTING = 1;
const HAS_ENDPOINTS = 1;

/** These follow the fields of version 0.3.0, whose agents forward them unread. */
export function writeServiceFields(out: ByteWriter, fields: ServiceFields): void {
  if (fields.services === undefined) return;
  out.byte(fields.isRestarting ? IS_RESTARTING : 0);
  out.list(fields.services, (service) => writeService(out, service));
}

export function writeService(out: ByteWriter, service: AnnouncedService): void {
  out.text(service.id);
  out.text(service.name ?? '');
  out.word(SERVICE_HEALTHS, service.health);
  out.byte(service.endpoints === undefined ? 0 : HAS_ENDPOINTS);
  out.list(service.endpoints ?? [], ({ address, port }) => {
    out.text(address);
    out.varint(port);
  });
}

/** Fields that it cannot read count as absent, as they do for an older agent. */
export function readServiceFields(from: ByteReader): ServiceFields {
  if (from.left === 0) return {};
  try {
    const isRestarting = (from.byte() & IS_RESTARTING) !== 0;
    const services = from.list(64, 5, () => readService(from));
    return { services, ...(isRestarting && { isRestarting }) };
  } catch (error) {
    if (error instanceof Malformed) return {};
    throw error;
  }
}

function readService(from: ByteReader): AnnouncedService {
  const [id, name, health] = [from.text(200), from.text(63), from.word(SERVICE_HEALTHS)];
  const hasEndpoints = (from.byte() & HAS_ENDPOINTS) !== 0;
  const endpoints = from.list(ENDPOINTS_MAX, 2, () => ({
    address: from.text(45),
    port: from.varint(),
  }));
  return { id, ...(name !== '' && { name }), health, ...(hasEndpoints && { endpoints }) };
}
