import { isIP } from 'node:net';

/** Where a listener is reached. */
export interface ListenAddress {
  /** An IP address of this machine; `0.0.0.0` or `::` for all of them. */
  readonly address: string;
  /** 0 for any free port. */
  readonly port: number;
}

/**
 * @param parameter its source, such as `statsd.address`
 * @throws {Error} if `address` is not an IP address
 */
export function checkAddress(address: string, parameter: string): void {
  if (isIP(address) !== 0) return;
  const found = JSON.stringify(address.slice(0, 80));
  throw new Error(
    `${parameter}: expected an IP address of this host, such as 127.0.0.1, found ${found}.`,
  );
}

/** `127.0.0.1:8125`, `[::1]:8125` */
export function listenText({ address, port }: ListenAddress): string {
  return isIP(address) === 6 ? `[${address}]:${port}` : `${address}:${port}`;
}
