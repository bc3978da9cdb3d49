import type { Resource } from './resources';

interface Owner {
  add(resource: Resource): void;
}

let owner: Owner | undefined;
let exemptions = 0;

/** Sets the owner of the resources that are created from now on. */
export function setOwner(next: Owner | undefined): void {
  owner = next;
}

/** @param describe captures a stack, so it is not called for an exempt resource */
export function addToOwner(describe: () => Resource): void {
  if (exemptions === 0) owner?.add(describe());
}

/** Whether this process is running a test file under the leak guard. */
export function isGuarded(): boolean {
  return owner !== undefined;
}

/** Exempts new resources from the leak guard until it is disposed: for a fixture that files share. */
export function exemptFromGuard(): Disposable {
  exemptions += 1;
  return {
    [Symbol.dispose]() {
      exemptions -= 1;
    },
  };
}
