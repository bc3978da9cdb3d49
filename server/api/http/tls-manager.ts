import { readFileSync, statSync } from 'node:fs';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { TlsView } from '@/common/fleet/enrolment';
import { checkCertificate, type TlsCertificate } from './tls-certificate';
import { isExpired, tlsProblems } from './tls-problems';
import { openSelfSignedCertificate } from './tls-self-signed';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

export interface TlsManagerDeps {
  /** The server's data directory. */
  readonly directory: string;
  /** The configured certificate. Default: a self-signed one. */
  readonly given: TlsFiles | undefined;
  /** Additional server names, besides the host's own. */
  readonly names: readonly string[];
  readonly clock: Clock;
  readonly log: Log;
}

/** Keeps the served certificate up to date. */
export interface TlsManager {
  readonly options: SecureContextOptions;
  view(): TlsView;
  /** The SHA-256 fingerprint of the self-signed certificate, as browsers show it: `AB:CD:…`. */
  ownFingerprint(): string | undefined;
  /** Called with the next options whenever the certificate changes. */
  onChange(take: (options: SecureContextOptions) => void): void;
  /** Reloads the files, for example on SIGHUP. */
  reload(): Promise<void>;
  stop(): void;
}

const POLL_INTERVAL_MS = 60_000;

/**
 * An expired certificate is still served, so that operators can diagnose it and agents can use
 * their pinned key.
 * @throws {AppError} INVALID for an unusable certificate
 */
export async function openTls(deps: TlsManagerDeps): Promise<TlsManager> {
  const { clock, log } = deps;
  const takers: ((options: SecureContextOptions) => void)[] = [];
  let stamp = stampOf(deps.given);
  let certificate = await load(deps);
  let options = optionsOf(certificate);
  let problem = '';
  reportProblem();
  const job = new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: look }).start();

  /** Reports each problem once. */
  function reportProblem(): void {
    const [found = ''] = tlsProblems(certificate, clock.wallMs());
    if (found !== '' && found !== problem) log.error(found);
    problem = found;
  }

  async function reload(): Promise<void> {
    try {
      const next = await load(deps);
      if (isExpired(next, clock.wallMs()) && !isExpired(certificate, clock.wallMs())) {
        throw new AppError('INVALID', 'The certificate has expired. Replace it.');
      }
      if (next.cert === certificate.cert && next.key === certificate.key) return;
      options = optionsOf(next);
      certificate = next;
      for (const take of takers) take(options);
      log.info('certificate changed', { mode: next.mode, notAfterMs: next.notAfterMs });
    } catch (error) {
      // Keep serving the current certificate.
      log.error('certificate rejected, keeping the previous one', { reason: messageOf(error) });
    }
  }

  async function look(): Promise<void> {
    const found = stampOf(deps.given);
    // Reloading renews a self-signed certificate.
    if (deps.given === undefined || found !== stamp) await reload();
    stamp = found;
    reportProblem();
  }

  return {
    get options() {
      return options;
    },
    view: () => ({
      mode: certificate.mode,
      spkiPin: certificate.spkiPin,
      notAfterMs: certificate.notAfterMs,
    }),
    ownFingerprint: () => (certificate.mode === 'own' ? certificate.fingerprint : undefined),
    onChange: (take) => void takers.push(take),
    reload,
    stop: () => void job.stop(),
  };
}

async function load({ given, directory, names, clock }: TlsManagerDeps): Promise<TlsCertificate> {
  if (given === undefined) return openSelfSignedCertificate(directory, names, clock.wallMs());
  const [key, cert] = [read(given.keyFile), read(given.certFile)];
  return checkCertificate({ mode: 'given', key, cert, ...given });
}

/** @throws {Error} if OpenSSL rejects the pair */
function optionsOf({ key, cert }: TlsCertificate): SecureContextOptions {
  const options = { key, cert, minVersion: 'TLSv1.2' } as const;
  createSecureContext(options);
  return options;
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new AppError('INVALID', `${path} cannot be read: ${messageOf(error)}.`, { cause: error });
  }
}

function stampOf(given: TlsFiles | undefined): string {
  if (given === undefined) return '';
  const files = [given.certFile, given.keyFile];
  return files.map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0).join();
}
