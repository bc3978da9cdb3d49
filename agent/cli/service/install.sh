#!/bin/sh
# Installs the OpsBro agent on this host and enrols it with the server that sent this script. It
# downloads only from that server and requires root. The script only defines functions: nothing runs
# until the last line, opsbro_join '<join string>', which the "Add a node" command appends. Flags
# after it, such as --allow-logs, grant the permissions of "opsbro agent allow". The flag
# --connect-dns runs "opsbro agent dns-connect".
#
# Installed files:
#   /usr/local/lib/opsbro/<version>   the program; the link "current" points to the active version
#   /usr/local/bin/opsbro             the command, a link into the above
#   /usr/bin/opsbro                   a link to it, only if sudo does not search /usr/local/bin
#   /etc/opsbro/agent.yaml            settings, initially empty
#   /etc/opsbro/allowlist.yaml        only with --allow-remediation
#   /var/lib/opsbro                   key, server address, logs and unsent reports
#   a service, opsbro-agent           for systemd, OpenRC or System V init
#   units named opsbro-dns*           only with --connect-dns
# It is safe to run again: it repairs an incomplete installation and keeps the node key.
# "opsbro agent uninstall" removes everything.
set -eu

# ── values set by the server ──────────────────────────────────────────────────────────────────────
opsbro_version='@version@'
# https, or http if the server listens on loopback only.
opsbro_scheme='@scheme@'
# SHA-256 of the server's public key, if no public CA signed its certificate.
opsbro_pin='@pin@'
# Valid names for --allow-<name>.
opsbro_permissions='@permissions@'
# Minimum Node version.
opsbro_node_min='@nodeMin@'
# Downloads, with SHA-256 and installed size in kB: the archive for hosts that have Node, and the
# builds that include Node, one per line: platform, file, checksum, kB.
opsbro_archive='@archive@'
opsbro_archive_sum='@archiveSum@'
opsbro_archive_kb='@archiveKb@'
opsbro_executables='@executables@'

opsbro_lib=/usr/local/lib/opsbro
opsbro_bin=/usr/local/bin/opsbro
opsbro_config=/etc/opsbro/agent.yaml
opsbro_data=/var/lib/opsbro
opsbro_work=

# Node crashes where SELinux denies executable memory, as Debian's policy does. There it interprets
# JavaScript instead of compiling it. The command, the service and the packages all run this line.
opsbro_selinux='if [ -e /sys/fs/selinux/enforce ] && grep -qs 1 /sys/fs/selinux/enforce && { grep -qs ^0 /sys/fs/selinux/booleans/allow_execmem || grep -qs ^1 /sys/fs/selinux/booleans/deny_execmem; }; then export NODE_OPTIONS="--jitless ${NODE_OPTIONS:-}"; fi'

# ── output ─────────────────────────────────────────────────────────────────────────────────────────
opsbro_fail() {
  printf '\nopsbro: %s\n' "$*" >&2
  exit 1
}

opsbro_say() {
  printf '  %3s s  %s\n' "$(($(date +%s) - opsbro_started))" "$*"
}

opsbro_has() {
  command -v "$1" >/dev/null 2>&1
}

# Runs Node or the single executable.
opsbro_launch() {
  (eval "$opsbro_selinux" && exec "$@")
}

# ── preflight checks ──────────────────────── ──────────────────────────────────────────────────────
opsbro_check_machine() {
  [ "$(uname -s)" = Linux ] ||
    opsbro_fail "this script requires Linux, but this host runs $(uname -s)."
  [ "$(id -u)" = 0 ] ||
    opsbro_fail 'installation requires root. Run the command in a root shell ("su -") or as a user with sudo access.'
  for opsbro_tool in tar gzip sed mktemp date df find cksum sort sync readlink; do
    opsbro_has "$opsbro_tool" || opsbro_fail "required command $opsbro_tool not found. Install it first."
  done
}

# ops1.<token>.<secret>.<fingerprint of the server>@<host>:<port>
opsbro_check_join_string() {
  case $1 in
    ops1.*.*.*@*:*) ;;
    *) opsbro_fail 'the join string is incomplete. Copy the whole command from the "Add a node" page.' ;;
  esac
  opsbro_address=${1##*@}
  case $opsbro_address in
    *[!A-Za-z0-9.:_-]*)
      # IPv6 addresses are in brackets.
      case $opsbro_address in
        \[*\]:*) ;;
        *) opsbro_fail 'the join string is invalid. Copy the whole command from the "Add a node" page.' ;;
      esac
      ;;
  esac
}

# Sets opsbro_allow and opsbro_connect_dns from the flags that follow the join string.
opsbro_read_flags() {
  shift
  opsbro_allow=
  opsbro_connect_dns=
  for opsbro_flag in "$@"; do
    if [ "$opsbro_flag" = --connect-dns ]; then
      opsbro_connect_dns=yes
      continue
    fi
    if printf '%s\n' "$opsbro_flag" | grep -Eq '^--upgrade-key=[A-Za-z0-9+/]{43}=$'; then
      opsbro_allow="$opsbro_allow $opsbro_flag"
      continue
    fi
    for opsbro_name in $opsbro_permissions; do
      [ "$opsbro_flag" = "--allow-$opsbro_name" ] || continue
      opsbro_allow="$opsbro_allow $opsbro_name"
      continue 2
    done
    opsbro_fail "unknown flag $opsbro_flag. Valid flags:$(printf ' --allow-%s' $opsbro_permissions) --upgrade-key=<public key> --connect-dns."
  done
}

# Sets opsbro_node to a supported Node. Without one, leaves it empty and sets opsbro_platform for the
# build that includes Node.
opsbro_choose_runtime() {
  opsbro_node=
  opsbro_platform=
  opsbro_node_trouble='Node is not installed'
  for opsbro_candidate in node nodejs /usr/local/bin/node /usr/bin/node; do
    opsbro_candidate=$(command -v "$opsbro_candidate" 2>/dev/null) || continue
    if opsbro_is_usable "$opsbro_candidate"; then
      opsbro_node=$opsbro_candidate
      opsbro_say "Node $opsbro_found, $opsbro_node"
      return 0
    fi
  done
  opsbro_platform=$(opsbro_executable_platform)
  if printf '%s\n' "$opsbro_executables" | grep -q "^$opsbro_platform "; then
    opsbro_say "$opsbro_node_trouble; using the bundled Node"
    return 0
  fi
  opsbro_fail "$opsbro_node_trouble, and no Node is bundled for $opsbro_platform. $(opsbro_node_advice)"
}

opsbro_is_usable() {
  opsbro_found=$(opsbro_launch "$1" -p process.versions.node 2>/dev/null </dev/null) || {
    opsbro_node_trouble="$1 failed to start"
    return 1
  }
  if ! opsbro_is_new_enough "$opsbro_found"; then
    opsbro_node_trouble="$1 is Node $opsbro_found, but $opsbro_node_min or newer is required"
    return 1
  fi
  # Anyone who can modify this file would gain root when the agent starts.
  if ! opsbro_is_ours_alone "$1"; then
    opsbro_node_trouble="$opsbro_blame is writable by a non-root user, so root cannot safely run $1"
    return 1
  fi
}

# Checks that only root can modify or replace a file, including every directory and symlink in its
# path. Sets opsbro_blame to the first unsafe component.
opsbro_is_ours_alone() {
  opsbro_rest=${1#/}
  opsbro_here=
  opsbro_links=0
  opsbro_is_kept / || return 1
  while [ -n "$opsbro_rest" ]; do
    opsbro_step=${opsbro_rest%%/*}
    case $opsbro_rest in
      */*) opsbro_rest=${opsbro_rest#*/} ;;
      *) opsbro_rest= ;;
    esac
    case $opsbro_step in
      '' | .) continue ;;
      ..) opsbro_here=${opsbro_here%/*} ;;
      *) opsbro_here=$opsbro_here/$opsbro_step ;;
    esac
    opsbro_is_kept "${opsbro_here:-/}" || return 1
    [ -L "$opsbro_here" ] || continue
    opsbro_links=$((opsbro_links + 1))
    opsbro_target=$(readlink "$opsbro_here")
    if [ "$opsbro_links" -gt 40 ] || [ -z "$opsbro_target" ]; then
      opsbro_blame=$opsbro_here
      return 1
    fi
    opsbro_rest=$opsbro_target/$opsbro_rest
    case $opsbro_target in
      /*) opsbro_here= ;;
      *) opsbro_here=${opsbro_here%/*} ;;
    esac
  done
}

# Owned by root and not writable by others. Symlink modes are irrelevant, and in a sticky directory
# such as /tmp users cannot replace each other's files.
opsbro_is_kept() {
  opsbro_blame=$1
  opsbro_listed=$(LC_ALL=C ls -ldn "$1" 2>/dev/null) || return 1
  set -- $opsbro_listed
  [ "${3:-}" = 0 ] || [ "${3:-}" = "$(id -u)" ] || return 1
  case $1 in
    l* | d????????[tT]*) return 0 ;;
    ?????w* | ????????w*) return 1 ;;
  esac
}

opsbro_is_new_enough() {
  opsbro_major=${1%%.*}
  opsbro_minor=${1#*.}
  opsbro_minor=${opsbro_minor%%.*}
  opsbro_major_min=${opsbro_node_min%%.*}
  opsbro_minor_min=${opsbro_node_min#*.}
  case $opsbro_major$opsbro_minor in '' | *[!0-9]*) return 1 ;; esac
  [ "$opsbro_major" -gt "$opsbro_major_min" ] ||
    { [ "$opsbro_major" -eq "$opsbro_major_min" ] && [ "$opsbro_minor" -ge "$opsbro_minor_min" ]; }
}

opsbro_executable_platform() {
  case $(uname -m) in
    x86_64 | amd64) opsbro_arch=x64 ;;
    aarch64 | arm64) opsbro_arch=arm64 ;;
    *) opsbro_arch=$(uname -m) ;;
  esac
  # A 64-bit kernel may run a 32-bit system, and a glibc system may also have musl installed.
  if [ "$(getconf LONG_BIT 2>/dev/null)" = 32 ]; then opsbro_arch="$opsbro_arch-32bit"; fi
  case $(ldd --version 2>&1 || :) in *musl*) opsbro_arch="$opsbro_arch-musl" ;; esac
  printf 'linux-%s\n' "$opsbro_arch"
}

opsbro_selinux_advice() {
  grep -qs 1 /sys/fs/selinux/enforce || return 0
  printf 'SELinux is enforcing: if "ausearch -m avc -c node" lists a denial, run the command as a user that SELinux does not confine. '
}

opsbro_node_advice() {
  if opsbro_has apk; then
    printf 'Install Node %s or newer with "apk add nodejs" or "apk add nodejs-current" and run the command again.' "$opsbro_node_min"
  elif opsbro_is_new_enough "$(LC_ALL=C apt-cache policy nodejs 2>/dev/null | sed -n 's/^ *Candidate: \([0-9]*:\)\{0,1\}//p')"; then
    printf 'Install Node with "apt-get install -y nodejs" and run the command again.'
  else
    printf 'Copy Node %s or newer for this platform from nodejs.org to this host, unpack it with "tar -xf node-*.tar.gz -C /usr/local --strip-components=1 --no-same-owner" and run the command again.' "$opsbro_node_min"
  fi
}

# ── fetching ───────────────────────────────────────────────────────────────────────────────────────
opsbro_check_tools_for_fetching() {
  if opsbro_has curl || opsbro_has wget || [ -n "$opsbro_node" ]; then return 0; fi
  opsbro_fail 'neither curl nor wget is available to download the agent. Install curl.'
}

# opsbro_fetch <remote file> <destination>
opsbro_fetch() {
  opsbro_url="$opsbro_scheme://$opsbro_address/agent/$1"
  if opsbro_has curl; then
    if [ -n "$opsbro_pin" ]; then
      curl -fsSk --pinnedpubkey "sha256//$opsbro_pin" -o "$2" "$opsbro_url" </dev/null
    else
      curl -fsS -o "$2" "$opsbro_url" </dev/null
    fi
  elif [ -n "$opsbro_node" ]; then
    opsbro_fetch_with_node "$opsbro_url" "$2"
  else
    # Like curl, wget verifies the pin even if it does not verify the certificate.
    wget -nv ${opsbro_pin:+--check-certificate=quiet "--pinnedpubkey=sha256//$opsbro_pin"} -O "$2" "$opsbro_url" </dev/null
  fi || opsbro_fail "failed to download $opsbro_url. Fix the error above and run the command again."
}

opsbro_fetch_with_node() {
  opsbro_launch "$opsbro_node" - "$1" "$2" "$opsbro_pin" <<'NODE'
const [url, file, pin] = process.argv.slice(2);
const { createHash } = require('node:crypto');
const { createWriteStream } = require('node:fs');
const { pipeline } = require('node:stream');
const secure = url.startsWith('https:');
const fail = (why) => {
  process.stderr.write(`${why}\n`);
  process.exit(1);
};
const options = { agent: false, timeout: 30000, rejectUnauthorized: pin === '' };
const request = require(secure ? 'node:https' : 'node:http').get(url, options, (answer) => {
  if (answer.statusCode !== 200) fail(`the server returned HTTP ${answer.statusCode}`);
  pipeline(answer, createWriteStream(file), (error) => error && fail(error.message));
});
// Verify the pinned key before sending anything.
request.on('socket', (socket) => {
  if (!secure || pin === '') return;
  socket.on('secureConnect', () => {
    const { publicKey } = socket.getPeerX509Certificate();
    const key = publicKey.export({ type: 'spki', format: 'der' });
    if (createHash('sha256').update(key).digest('base64') === pin) return;
    fail('the server key does not match the pinned key');
  });
});
request.on('timeout', () => fail('the server is not responding'));
request.on('error', (error) => fail(error.message));
NODE
}

# opsbro_check_sum <file> <SHA-256>
opsbro_check_sum() {
  if opsbro_has sha256sum; then
    opsbro_sum=$(sha256sum "$1")
  elif opsbro_has openssl; then
    opsbro_sum=$(openssl dgst -sha256 -r "$1" </dev/null)
  elif [ -n "$opsbro_node" ]; then
    opsbro_sum=$(opsbro_launch "$opsbro_node" -p 'require("node:crypto").createHash("sha256").update(require("node:fs").readFileSync(process.argv[1])).digest("hex")' "$1" </dev/null)
  else
    opsbro_fail 'sha256sum is required to verify the download. Install coreutils.'
  fi
  [ "${opsbro_sum%% *}" = "$2" ] ||
    opsbro_fail 'checksum mismatch in the download. Nothing was installed. Run the command again; if the error persists, something between this host and the server is modifying files.'
}

# opsbro_check_space <kB> <directory>
opsbro_check_space() {
  opsbro_free=$(df -Pk "$2" | sed -n '2s/^.* \([0-9][0-9]*\)  *[0-9][0-9]*%.*$/\1/p')
  case $opsbro_free in '' | *[!0-9]*) return 0 ;; esac
  [ "$opsbro_free" -ge "$1" ] ||
    opsbro_fail "$2 has $((opsbro_free / 1024)) MB free, but $(($1 / 1024 + 1)) MB are required. Free some space and run the command again."
}

# ── installing ─────────────────────────────────────────────────────────────────────────────────────
# The server's package includes the agent.
opsbro_has_full_package() {
  case $(readlink "$opsbro_bin" 2>/dev/null || :) in
    */node_modules/opsbro/*) [ -x "$opsbro_bin" ] ;;
    *) return 1 ;;
  esac
}

# Its server needs WebAssembly, so it has no script that avoids executable memory.
opsbro_check_full_package() {
  (NODE_OPTIONS= && eval "$opsbro_selinux" && [ -z "$NODE_OPTIONS" ]) && return 0
  opsbro_boolean='deny_execmem off'
  [ ! -e /sys/fs/selinux/booleans/allow_execmem ] || opsbro_boolean='allow_execmem on'
  opsbro_fail "SELinux denies the executable memory that the installed OpsBro server package needs. To install only the agent, run \"npm uninstall -g opsbro\". To allow it for all unconfined programs, run \"setsebool -P $opsbro_boolean\". Then run the command again."
}

opsbro_make_places() {
  if { [ -e "$opsbro_bin" ] || [ -L "$opsbro_bin" ]; } && ! opsbro_has_full_package; then
    case $(readlink "$opsbro_bin" 2>/dev/null || :) in
      "$opsbro_lib"/*) ;;
      *) opsbro_fail "$opsbro_bin already exists and does not belong to the agent. Move it and run the command again." ;;
    esac
  fi
  for opsbro_place in "$opsbro_lib" "$opsbro_data"; do
    [ ! -L "$opsbro_place" ] || [ -d "$opsbro_place" ] ||
      opsbro_fail "$opsbro_place is a broken symlink. Remove it and run the command again."
  done
  umask 022
  mkdir -p "$opsbro_lib" /usr/local/bin /etc/opsbro
  # Remove leftovers of interrupted installations.
  find "$opsbro_lib" -maxdepth 1 -name '.new.*' -mmin +30 -exec rm -rf {} + 2>/dev/null || :
  [ -d "$opsbro_data" ] || mkdir -m 700 -p "$opsbro_data"
  if [ ! -e "$opsbro_config" ]; then
    printf '# OpsBro agent settings. See "opsbro agent start --help".\n' >"$opsbro_config.new"
    chmod 600 "$opsbro_config.new"
    mv -f "$opsbro_config.new" "$opsbro_config"
  fi
}

# Unpacks the program completely into its own directory before anything links to it.
opsbro_put_program() {
  if [ -n "$opsbro_node" ]; then
    opsbro_file=$opsbro_archive
    opsbro_file_sum=$opsbro_archive_sum
    opsbro_kb=$opsbro_archive_kb
  else
    opsbro_line=$(printf '%s\n' "$opsbro_executables" | grep "^$opsbro_platform " | head -n 1)
    opsbro_kb=${opsbro_line##* }
    opsbro_line=${opsbro_line#* }
    opsbro_file=${opsbro_line%% *}
    opsbro_line=${opsbro_line#* }
    opsbro_file_sum=${opsbro_line%% *}
  fi
  opsbro_home="$opsbro_lib/$opsbro_version-$(printf '%s' "$opsbro_file_sum" | cut -c 1-12)"
  if opsbro_is_whole "$opsbro_home"; then
    opsbro_say "version $opsbro_version is already installed"
  else
    opsbro_check_space "$opsbro_kb" "$opsbro_lib"
    opsbro_work=$(mktemp -d "$opsbro_lib/.new.XXXXXX")
    chmod 755 "$opsbro_work"
    opsbro_fetch "$opsbro_file" "$opsbro_work/download"
    opsbro_check_sum "$opsbro_work/download" "$opsbro_file_sum"
    opsbro_unpack || opsbro_fail "failed to unpack the agent in $opsbro_lib; see the error above. Nothing was installed."
    rm -rf "$opsbro_home"
    mv "$opsbro_work" "$opsbro_home"
    opsbro_work=
    opsbro_say "version $opsbro_version downloaded and verified"
  fi
}

opsbro_unpack() {
  # An agent from a .deb or .rpm deploys itself as a single executable.
  if gzip -dc "$opsbro_work/download" 2>/dev/null | head -c 4 | grep -q ELF; then
    gzip -dc "$opsbro_work/download" >"$opsbro_work/program" || return 1
    chmod 755 "$opsbro_work/program"
    opsbro_install_libatomic "$opsbro_work/program"
    opsbro_launch "$opsbro_work/program" version </dev/null >/dev/null || return 1
    rm -f "$opsbro_work/download"
  else
    gzip -dc "$opsbro_work/download" | tar -xf - -C "$opsbro_work" || return 1
    [ -s "$opsbro_work/opsbro.mjs" ] || return 1
    [ -n "$opsbro_node" ] || opsbro_check_runtime
    # Kept for "opsbro deploy".
    mv "$opsbro_work/download" "$opsbro_work/opsbro-${opsbro_platform:+$opsbro_platform-}agent.tar.gz"
  fi
  mkdir -p "$opsbro_work/bin"
  opsbro_move_runtime runtime/node bin/node && opsbro_move_runtime program runtime/bin/program || return 1
  # A power failure can leave empty files, so sync them before writing the completion marker.
  sync
  opsbro_list_files "$opsbro_work" >"$opsbro_work/complete"
}

# Under SELinux, systemd can run Node only from a directory named bin: elsewhere under /usr/local/lib
# it is labelled as a library. Units keep the link's path, which every version has.
# opsbro_move_runtime <file> <target of the link that replaces it>
opsbro_move_runtime() {
  [ -f "$opsbro_work/$1" ] || return 0
  mkdir -p "$opsbro_work/runtime/bin" &&
    mv "$opsbro_work/$1" "$opsbro_work/runtime/bin/" &&
    ln -s "$2" "$opsbro_work/$1"
}

# The bundled Node may need a newer C library, or other libraries, than this host has.
opsbro_check_runtime() {
  opsbro_install_libatomic "$opsbro_work/runtime/node"
  opsbro_found=$(opsbro_launch "$opsbro_work/runtime/node" -p process.versions.node </dev/null) ||
    opsbro_fail "the bundled Node does not run on this host; see the error above. Nothing was installed. $(opsbro_selinux_advice)$(opsbro_node_advice)"
  opsbro_is_new_enough "$opsbro_found" ||
    opsbro_fail "the bundled Node is $opsbro_found, but $opsbro_node_min or newer is required. Nothing was installed. $(opsbro_node_advice)"
}

# Node's official builds need libatomic, which a minimal system lacks.
# opsbro_install_libatomic <program>
opsbro_install_libatomic() {
  LC_ALL=C ldd "$1" 2>/dev/null </dev/null | grep -q 'libatomic.*not found' || return 0
  opsbro_refresh=false
  if opsbro_has apt-get; then
    opsbro_command='apt-get install -y --no-remove -o DPkg::Lock::Timeout=120 libatomic1'
    opsbro_refresh='apt-get update'
  elif opsbro_has dnf; then
    opsbro_command='dnf install -y libatomic'
  elif opsbro_has zypper; then
    opsbro_command='zypper --non-interactive install libatomic1'
  else
    opsbro_fail 'the bundled Node needs the library libatomic. Nothing was installed. Install its package and run the command again.'
  fi
  opsbro_say 'installing libatomic, which the bundled Node needs'
  # Otherwise needrestart, which Ubuntu runs after apt, would restart other services.
  opsbro_output=$(export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 &&
    { $opsbro_command || { $opsbro_refresh && $opsbro_command; }; } 2>&1 </dev/null) ||
    opsbro_fail "the bundled Node needs the library libatomic, and \"$opsbro_command\" failed:
$(printf '%s\n' "$opsbro_output" | tail -n 5)
The agent was not installed. Install the package ${opsbro_command##* } and run the command again."
}

# Lists the program's files with checksums, to detect empty or corrupt files.
opsbro_list_files() {
  (cd "$1" && find . -type f ! -name complete ! -path './bin/*' -exec cksum {} + | LC_ALL=C sort)
}

opsbro_is_whole() {
  [ -s "$1/complete" ] && [ "$(opsbro_list_files "$1")" = "$(cat "$1/complete")" ]
}

# Activates the new version with two atomic renames.
opsbro_switch() {
  opsbro_write_script launch ''
  if [ -e "$opsbro_home/opsbro.mjs" ]; then
    opsbro_write_script opsbro "\"${opsbro_node:-$opsbro_lib/current/runtime/node}\" $opsbro_lib/current/opsbro.mjs "
  else
    opsbro_write_script opsbro "$opsbro_lib/current/program "
  fi
  # New files inherit the SELinux label of their directory.
  (PATH=$PATH:/usr/sbin:/sbin && ! opsbro_has restorecon || restorecon -R "$opsbro_home" </dev/null) ||
    opsbro_say "failed to set the SELinux labels of $opsbro_home"
  # Sync the targets before creating the links.
  sync
  opsbro_link "${opsbro_home##*/}" "$opsbro_lib/current"
  opsbro_link "$opsbro_lib/current/bin/opsbro" "$opsbro_bin"
  opsbro_link_for_sudo
}

# On RHEL and SUSE, the secure_path of sudo omits /usr/local/bin.
opsbro_link_for_sudo() {
  opsbro_sudo_path=$(LC_ALL=C sudo -V 2>/dev/null </dev/null | sed -n 's/^Value to override .*PATH with: //p')
  case :$opsbro_sudo_path: in :: | *:/usr/local/bin:*) return 0 ;; esac
  [ -e /usr/bin/opsbro ] || ln -s "$opsbro_bin" /usr/bin/opsbro ||
    opsbro_say "sudo does not search /usr/local/bin; use \"sudo $opsbro_bin\""
}

# opsbro_write_script <name in bin> <words before its arguments>
opsbro_write_script() {
  printf '#!/bin/sh\n%s\nexec %s"$@"\n' "$opsbro_selinux" "$2" >"$opsbro_home/bin/$1.new"
  chmod 755 "$opsbro_home/bin/$1.new"
  mv -f "$opsbro_home/bin/$1.new" "$opsbro_home/bin/$1"
}

# Runs last, because the previous agent may need its files until the restart.
opsbro_remove_old() {
  for opsbro_old in "$opsbro_lib"/[0-9]*; do
    if [ "$opsbro_old" != "$opsbro_home" ]; then rm -rf "$opsbro_old"; fi
  done
}

# opsbro_link <target> <name>
opsbro_link() {
  rm -f "$2.new"
  ln -s "$1" "$2.new"
  mv -fT "$2.new" "$2" 2>/dev/null || { rm -f "$2" && mv -f "$2.new" "$2"; }
}

# The join string is piped so that it does not appear in the process list.
opsbro_enrol() {
  printf '%s\n' "$1" |
    "$opsbro_bin" agent join --data "$opsbro_data" --config "$opsbro_config" ||
    opsbro_fail 'enrolment failed; see the error above. The agent is installed: retry with a new install command, or run "opsbro agent uninstall".'
  opsbro_say 'joined'
}

opsbro_clean() {
  opsbro_code=$?
  if [ -n "$opsbro_work" ]; then rm -rf "$opsbro_work"; fi
  exit "$opsbro_code"
}

opsbro_join() {
  opsbro_started=$(date +%s)
  # The working directory may have been deleted, or may need to be unmounted.
  cd /
  trap opsbro_clean EXIT
  trap 'exit 130' INT TERM HUP
  opsbro_check_machine
  opsbro_check_join_string "$1"
  opsbro_read_flags "$@"
  printf '\nOpsBro agent %s, from %s\n\n' "$opsbro_version" "$opsbro_address"
  opsbro_choose_runtime
  opsbro_check_tools_for_fetching
  opsbro_make_places
  if opsbro_has_full_package; then
    opsbro_home=
    opsbro_check_full_package
    opsbro_say 'using the agent of the installed OpsBro package'
  else
    opsbro_put_program
    opsbro_switch
  fi
  opsbro_enrol "$1"
  # Without flags, this only shows the permissions, which a reinstallation keeps.
  "$opsbro_bin" agent allow $opsbro_allow --skip-restart --data "$opsbro_data" --config "$opsbro_config" </dev/null ||
    opsbro_fail 'failed to set the permissions. Fix the error above and run the command again.'
  "$opsbro_bin" agent service-install --data "$opsbro_data" --config "$opsbro_config" --wait 30s </dev/null ||
    opsbro_fail 'the agent is installed but not running correctly. See the error above and "opsbro agent info".'
  opsbro_remove_old
  if [ -n "$opsbro_connect_dns" ]; then
    "$opsbro_bin" agent dns-connect --timeout 60 --data "$opsbro_data" --config "$opsbro_config" </dev/null ||
      opsbro_fail 'the agent is installed and running, but its names do not resolve. Fix the error above and run "opsbro agent dns-connect".'
  fi
  opsbro_say 'done'
}
