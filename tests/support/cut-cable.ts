import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A proxy to a local port that a test can disconnect and restore. */
export class CutCable implements AsyncDisposable {
  readonly #ends = new Set<Socket>();
  readonly #door = createServer((near) => this.#join(near));
  #port = 0;
  isCut = false;

  /** @param port the target port */
  async open(port: number): Promise<void> {
    this.#port = port;
    await once(this.#door.listen(0, '127.0.0.1'), 'listening');
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#door.address() as AddressInfo).port}`;
  }

  /** Disconnects and drops in-flight data. */
  cut(): void {
    this.isCut = true;
    for (const end of this.#ends) end.destroy();
  }

  /** Like `cut`, but neither end is notified. */
  silence(): void {
    this.isCut = true;
    for (const end of this.#ends) end.unpipe();
  }

  mend(): void {
    this.isCut = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut();
    if (this.#door.listening) await new Promise((resolve) => this.#door.close(resolve));
  }

  #join(near: Socket): void {
    if (this.isCut) {
      near.destroy();
      return;
    }
    const far = connect(this.#port, '127.0.0.1');
    for (const [end, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#ends.add(end);
      end.on('error', () => undefined);
      end.on('close', () => {
        this.#ends.delete(end);
        other.destroy();
      });
    }
    near.pipe(far).pipe(near);
  }
}
