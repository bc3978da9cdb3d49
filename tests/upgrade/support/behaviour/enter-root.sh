#!/bin/sh
# Runs a command in a scratch root. Call it in new mount, network and process namespaces.
# Usage: enter-root.sh ROOT INSTALLATION NODE COMMAND...
set -e
root=$1 installation=$2 node=$3
shift 3

share() {
  mount --bind "$1" "$root$2"
  mount -o remount,bind,ro "$root$2"
}

share /usr /usr
share "$installation/dist/agent" /host/agent
share "$node" /host/node
for device in null zero urandom; do mount --bind "/dev/$device" "$root/dev/$device"; done
mount -t proc proc "$root/proc"
share "$root/proc/sys" /proc/sys
ip link set lo up
exec chroot "$root" env PATH=/host/bin:/usr/sbin:/usr/bin "$@"
