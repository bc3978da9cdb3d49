import type { AgentService } from '@/agent/platform/agent-service';
import { unavailableInContainer } from '@/agent/platform/container';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import { withoutSecrets } from '../definitions/rule-secrets';
import type { AuthoredCommand } from '../planning/change';
import { type Allowlist, isCommandListed } from '../safeguards/allowlist';
import { isAbnormalExit, type Launch, launchOf } from './command-launch';

export interface CommandProbesDeps {
  readonly run: (
    words: readonly string[],
    timeoutMs: number,
    options: Pick<Launch, 'environment'>,
  ) => Promise<PluginExit>;
  /** @throws {AppError} if the allowlist is invalid */
  readonly readAllowlist: () => Allowlist;
  readonly service: AgentService;
}

export interface ProbeRequest extends AuthoredCommand {
  readonly timeoutMs: number;
  /** It comes from a preview, whose caller may have no permission to deploy it. */
  readonly isUndeployed: boolean;
  /** Masked in its error output. */
  readonly secrets: readonly string[];
}

export type ProbeResult =
  | {
      readonly is: 'ended';
      readonly code: number;
      readonly stdout: string;
      /** The end of its error output, on one line. */
      readonly error: string;
    }
  /** The allowlist lacks it, or the sandbox of the agent's service cannot change to its user. */
  | { readonly is: 'unlisted' | 'confined' }
  /** It can run once it is deployed. */
  | { readonly is: 'undeployed' };

const START_MARK = '+';
const ERROR_LENGTH_MAX = 300;

/** Runs the probes of `command` rules, if the host allows them. */
export class CommandProbes {
  readonly #deps: CommandProbesDeps;

  constructor(deps: CommandProbesDeps) {
    this.#deps = deps;
  }

  /** @throws {AppError} INVALID if the probe did not start, timed out or was killed */
  async run(probe: ProbeRequest): Promise<ProbeResult> {
    const refusal = this.#refusal(probe);
    if (refusal !== undefined) return refusal;
    const { words, environment } = launchOf(probe.words, probe.context, START_MARK);
    const exit = await this.#deps.run(words, probe.timeoutMs, { environment });
    const failure = (text: string): AppError =>
      new AppError('INVALID', `the probe ${probe.words[0]} ${text}`);
    if (exit.is === 'failed') throw failure(`has no result: ${exit.reason}`);
    const error = withoutSecrets(exit.stderr.slice(-2 * ERROR_LENGTH_MAX), probe.secrets)
      .replace(/\s+/g, ' ')
      .trim()
      .slice(-ERROR_LENGTH_MAX);
    const { code, stdout } = exit;
    if (stdout.startsWith(START_MARK) && !isAbnormalExit(code))
      return { is: 'ended', code, stdout: stdout.slice(START_MARK.length), error };
    const how = code > 128 ? 'was killed' : 'could not start';
    throw failure(`${how} (exit code ${code})${error && `: ${error}`}`);
  }

  #refusal(probe: ProbeRequest): ProbeResult | undefined {
    const { readAllowlist, service } = this.#deps;
    if (service === 'container') throw new AppError('INVALID', unavailableInContainer('a probe'));
    const allowlist = readAllowlist();
    if (!isCommandListed(allowlist, probe)) return { is: 'unlisted' };
    const { user = 'root' } = probe.context ?? {};
    if (service === 'confined' && !['root', '0'].includes(user)) return { is: 'confined' };
    return probe.isUndeployed ? { is: 'undeployed' } : undefined;
  }
}
