#!/bin/bash
# Runs a command as the only user of new process, network and mount namespaces, so that it shares
# no port, subnet, process list or mount with another job. Fails if it leaves a process behind.
set -eu

# Remount /sys for this network namespace, and keep the cgroups.
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
mkdir /run/netns/cgroup
mount --rbind /sys/fs/cgroup /run/netns/cgroup
mount -t sysfs sysfs /sys
mount --move /run/netns/cgroup /sys/fs/cgroup
rmdir /run/netns/cgroup

# An address besides loopback, with no route out.
ip link set lo up
ip link add eth0 type veth peer name eth0-peer
ip address add 10.230.0.2/24 dev eth0
ip link set eth0-peer up
ip link set eth0 up

# Every agent would parse 50 MB of package lists at its start. The game day covers that size.
lists=/var/lib/apt/lists
if [ -d "$lists" ]; then
  (cd "$lists" && mount -t tmpfs tmpfs "$lists" &&
    find . -maxdepth 1 -type f -size -5M -exec cp -pt "$lists" {} +)
fi

# Databases write and delete thousands of files, which costs CPU time on a virtual disk.
if [ -n "${OPSBRO_TEST_IN_MEMORY:-}" ]; then
  mount -t tmpfs tmpfs /dev/shm
  export OPSBRO_TEST_CACHE_DIR=${TMPDIR:-/tmp} TMPDIR=/dev/shm
fi

code=0
"$@" || code=$?

# Processes that are already ending get ten seconds.
for _ in {1..100}; do
  processes=(/proc/[0-9]*)
  [ "${#processes[@]}" = 1 ] && exit "$code"
  sleep 0.1
done
echo "These processes were left behind:" >&2
ps -N -p 1 -o pid,ppid,stat,args >&2
exit 1
