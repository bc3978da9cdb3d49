/**
 * Loopback and the host-side interfaces of containers and VMs: Docker, Podman, Calico, Cilium,
 * libvirt, OpenStack and Proxmox.
 */
const EXCLUDED_INTERFACES =
  /^(?:lo0?$|veth|cali|lxc[0-9a-f]{6}|vnet\d|tap[0-9a-f]{8}|tap\d+i\d|fw(?:br|ln|pr)\d)/;

/**
 * Excludes container and VM interfaces, which are numerous, short-lived and already counted on a
 * bridge or NIC.
 */
export function isOwnInterface(name: string): boolean {
  return !EXCLUDED_INTERFACES.test(name);
}
