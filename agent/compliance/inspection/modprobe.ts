import { inputsOf, readConfiguration } from './configuration-files';
import type { MachineView } from './machine-view';

export interface ModuleFacts {
  /** The name in /sys/module, which differs for an alias. */
  readonly id: string;
  readonly isBuiltIn: boolean;
  /** systemd does not load it at boot. */
  readonly isBlacklisted: boolean;
  /** The command that modprobe runs instead of loading it. */
  readonly install: string | undefined;
}

/** Asks modprobe about a module. Without an answer, as in a container, nothing is set. */
export async function moduleFacts(name: string, { ask, files }: MachineView): Promise<ModuleFacts> {
  const cache = inputsOf(await readConfiguration(['/etc/modprobe.d/'], files));
  const modprobe = async (...words: string[]): Promise<string> => {
    const exit = await ask(['modprobe', ...words], cache);
    return exit.is === 'ended' ? exit.stdout : '';
  };
  const written = name.replaceAll('-', '_');
  const steps = await modprobe('--show-depends', '--ignore-install', '--', name);
  const loaded = [...steps.matchAll(/^(?:builtin |insmod \S*\/)([\w-]+)/gm)].map(
    ([line, id = '']) => ({
      id: id.replaceAll('-', '_'),
      isBuiltIn: line.startsWith('builtin'),
    }),
  );
  // Dependencies come first.
  const own = loaded.find(({ id }) => id === written) ?? loaded.at(-1);
  const id = own?.id ?? written;
  // The output limit cuts off only the kernel's aliases, which follow the configuration.
  const configuration = await modprobe('--showconfig');
  return {
    id,
    isBuiltIn: own?.isBuiltIn === true,
    isBlacklisted: new RegExp(`^blacklist ${id}$`, 'm').test(configuration),
    install: new RegExp(`^install ${id} (.*)`, 'm').exec(configuration)?.[1]?.trim(),
  };
}
