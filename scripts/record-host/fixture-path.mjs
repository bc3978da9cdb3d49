/**
 * Percent-encodes the characters that Windows forbids in file names, such as the colons of a PCI
 * address. `decodeURIComponent` reverses it.
 * @param {string} path a POSIX path on the recorded machine
 * @returns {string}
 */
export function fixturePath(path) {
  return path.replace(
    /[%<>:"\\|?*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}
