#!/bin/sh
# The "opsbro" command of container images. If OPSBRO_HOST_ROOT names the mount of the host's root,
# OpsBro runs in a chroot of it. Every path, link, socket and program is then the host's, so that
# nothing can report the container instead. The container's files remain reachable through
# descriptor 9; see agent/platform/container.ts.
set -eu

home=$(dirname "$(readlink -f "$0")")
node=$(readlink -f "$(command -v node)")
root=${OPSBRO_HOST_ROOT:-}
[ -n "$root" ] || exec "$node" "$home/opsbro.mjs" "$@"

export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
own=/proc/self/fd/9
data=/var/lib/opsbro

refuse() {
  printf 'opsbro: cannot monitor the host: %s\n' "$*" >&2
  exit 78
}

# mount_field <mount point> <sed expression>: extracts from the last line of that mount point.
mount_field() {
  grep -E "^([^ ]+ ){4}$1 " /proc/self/mountinfo | tail -n 1 | sed -n "$2"
}

# require_namespace <name> <Compose setting>
require_namespace() {
  [ "$(readlink "/proc/self/ns/$1")" = "$(readlink "$root/proc/1/ns/$1")" ] ||
    refuse "the container has its own $1 namespace. Set $2."
}

# require_capability <bit> <name>
require_capability() {
  [ $((0x$(sed -n 's/^CapEff:[[:space:]]*//p' /proc/self/status) >> $1 & 1)) = 1 ] ||
    refuse "the container lacks a capability. Add $2 to cap_add."
}

check_set_up() {
  case "$(uname -nr) $(cat "$root/etc/hostname" 2>/dev/null || :)" in
    *linuxkit* | *docker-desktop*)
      refuse 'Docker Desktop runs containers in a virtual machine, whose figures are not those of your computer. Run "docker compose stop agent".' ;;
  esac
  [ -e "$root/proc/1/stat" ] ||
    refuse "its root is not mounted at $root. Add the volume \"/:$root:ro\"."
  [ "$(id -u)" = 0 ] || refuse 'the container does not run as root. Set "user: root".'
  require_capability 1 DAC_OVERRIDE
  require_capability 18 SYS_CHROOT
  require_capability 19 SYS_PTRACE
  readlink "$root/proc/1/ns/pid" >/dev/null ||
    refuse "access to its processes is denied. Add apparmor:unconfined and label:disable to security_opt. Rootless engines are not supported; with userns-remap, set \"userns_mode: host\"."
  require_namespace pid '"pid: host"'
  require_namespace net '"network_mode: host"'
  require_namespace uts '"uts: host"'
  require_namespace ipc '"ipc: host"'
  require_namespace cgroup '"cgroup: host"'
  [ "$(stat -Lc %d:%i "$root")" = "$(stat -Lc %d:%i /proc/1/root)" ] ||
    refuse "$root is not the root of process 1. The engine may be confined, as is Docker from a snap. Install the agent on the host instead."
  [ -n "$(mount_field "$(readlink -f "$root")" '/ \(master\|shared\):[0-9]/p')" ] ||
    refuse "file systems that are mounted later would be invisible. Run \"mount --make-rshared /\" on the host at every boot, and use the volume \"/:$root:ro,rslave\"."
  case $(mount_field $data 's/.* - \([^ ]*\) .*/\1/p') in
    '' | tmpfs) refuse "the node's identity would be lost with the container. Add the volume \"agent:$data\"." ;;
  esac
  mkdir -p $data/tmp 2>/dev/null && [ -w $data/tmp ] || refuse "the volume at $data is read-only."
}

# Asks a server on this host for a join string, through the administration socket in its volume.
create_join_string() {
  attempt=0
  until issued=$("$node" "$home/opsbro.mjs" server join-token create --note 'Docker host' \
    --expires 10m --data "$OPSBRO_SERVER_DATA" 2>$data/tmp/error); do
    [ $attempt != 0 ] || echo 'Waiting for the server to start.' >&2
    [ $((attempt += 1)) -lt 30 ] || refuse "cannot create a join string: $(cat $data/tmp/error)"
    sleep 5
  done
  # The server's public name may not resolve here.
  address=${OPSBRO_SERVER:-${issued##*@}}
  printf '%s@%s\n' "${issued%@*}" "${address#*://}"
}

check_set_up
case "${1:-} ${2:-}" in
  'agent start')
    flags=$(tr -d '[]",' <"$home/v8-flags.json")
    if [ -n "${OPSBRO_SERVER_DATA:-}" ] && [ ! -e $data/identity/server.json ]; then
      OPSBRO_JOIN=$(create_join_string)
      export OPSBRO_JOIN
    fi
    ;;
  'agent join')
    if [ -n "${OPSBRO_SERVER_DATA:-}" ]; then
      issued=$(create_join_string)
      printf '%s\n' "$issued" | OPSBRO_SERVER_DATA='' "$0" "$@"
      exit
    fi
    ;;
  'start '*) refuse 'the container would start a server. Set "command: agent start".' ;;
esac

export OPSBRO_DATA=$own$data
# Child processes use this too, and do not inherit the descriptor.
export TMPDIR=/proc/$$/fd/9$data/tmp
for name in OPSBRO_CONFIG OPSBRO_JOIN_FILE NODE_EXTRA_CA_CERTS; do
  path=$(printenv $name || :)
  [ -z "$path" ] || export "$name=$own$(readlink -m "$path")"
done

# Node.js starts with the image's loader and libraries, because the host may have other ones.
libraries=$(ldd "$node")
loader=$(readlink -f "$(echo "$libraries" | grep -o '/[^ ]*/ld-[^ ]*' | tail -n 1)")
search=$(echo "$libraries" | sed -n "s|.* => \(/.*\)/[^/]* (.*|$own\1|p" | sort -u | paste -sd :)
exec chroot "$root" "$own$loader" --library-path "$search" "$own$node" ${flags:-} \
  --preserve-symlinks --preserve-symlinks-main "$own$home/opsbro.mjs" "$@" 9</
