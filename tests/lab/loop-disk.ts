import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH, see fs/ext4/ext4.h: Node has no ioctl. */
const POWER_CUT = `
import fcntl, os, struct, sys, time
disk = os.open(sys.argv[1], os.O_RDONLY)
print(time.time() * 1000)
fcntl.ioctl(disk, 0x8004587D, struct.pack('I', 2))
`;
const TRIES_MAX = 100;

/** A file-backed ext4 whose simulated power loss discards unsynced data. Needs root. */
export class LoopDisk {
  readonly mountPoint: string;
  readonly #image: string;
  #device = '';

  /** @param folder holds the image and the mount point; an existing image is reused */
  constructor(folder: string, sizeBytes: number) {
    this.mountPoint = `${folder}/disk`;
    this.#image = `${folder}/disk.img`;
    mkdirSync(this.mountPoint, { recursive: true });
    if (existsSync(this.#image)) return;
    writeFileSync(this.#image, '');
    truncateSync(this.#image, sizeBytes);
    run('mkfs.ext4', '-q', '-F', this.#image);
  }

  /** Replays the file system journal, as after a reboot. */
  mount(): void {
    this.#device = run('losetup', '-f', '--show', this.#image).trim();
    run('mount', this.#device, this.mountPoint);
  }

  /**
   * Rejects further writes and discards unsynced ones.
   * @returns the wall time just before the cut
   */
  cutPower(): number {
    return Number(run('python3', '-c', POWER_CUT, this.mountPoint));
  }

  /** Waits until the mount is no longer busy. */
  async unmount(): Promise<void> {
    if (this.#device === '') return;
    for (let tries = 1; ; tries++) {
      try {
        run('umount', this.mountPoint);
        break;
      } catch (error) {
        if (tries === TRIES_MAX) throw error;
        await sleep(100);
      }
    }
    run('losetup', '-d', this.#device);
    this.#device = '';
    await this.#detached();
  }

  /**
   * A copy of this mount namespace would keep the old file system alive, and both would write to
   * one image. The lab therefore uses a private namespace.
   * @throws {Error} if that happened, since later results would be invalid
   */
  async #detached(): Promise<void> {
    for (let tries = 1; run('losetup', '-j', this.#image) !== ''; tries++) {
      if (tries === TRIES_MAX) throw new Error(`${this.#image} is still in use by somebody`);
      await sleep(100);
    }
  }
}

/** Why a loop disk is unavailable. */
export function lacksLoopDisk(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root for a loop device';
  try {
    run('losetup', '-f');
    for (const tool of ['mkfs.ext4', 'mount', 'umount', 'python3']) run('which', tool);
    return undefined;
  } catch {
    return 'needs loop devices, mkfs.ext4, mount and python3';
  }
}

function run(command: string, ...words: readonly string[]): string {
  return execFileSync(command, words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}
