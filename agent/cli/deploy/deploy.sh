# The remote half of "opsbro deploy". It is appended to install.sh, followed by variable assignments
# and a call of opsbro_probe or opsbro_deploy. Secrets reach commands only through standard input.

# The program was uploaded. Its checksum is verified after this copy, which only root can modify.
opsbro_fetch() {
  cat "$opsbro_upload" >"$2"
}

opsbro_prepare() {
  opsbro_started=$(date +%s)
  cd /
  PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH
  opsbro_check_machine
  [ ! -e /usr/bin/opsbro ] || [ "$(readlink /usr/bin/opsbro)" = "$opsbro_bin" ] ||
    opsbro_fail 'OpsBro was installed here by a package manager. Upgrade it with that package manager.'
  if [ -n "$opsbro_archive" ]; then
    opsbro_choose_runtime
  else
    opsbro_node=
    opsbro_platform=$(opsbro_executable_platform)
    printf '%s\n' "$opsbro_executables" | grep -q "^$opsbro_platform " ||
      opsbro_fail "the deploying agent is built for another platform than $opsbro_platform. Deploy from the full OpsBro package."
  fi
}

opsbro_probe() {
  opsbro_prepare >/dev/null
  printf 'opsbro-result: %s\n' "${opsbro_platform:-archive}"
}

opsbro_run() {
  "$opsbro_bin" "$@" --data "$opsbro_data" --config "$opsbro_config"
}

opsbro_pid() {
  opsbro_run agent info --json </dev/null 2>/dev/null | sed -n 's/.*"pid": *\([0-9][0-9]*\).*/\1/p' | head -n 1
}

# Succeeds when a new agent process responds and is still the same five seconds later.
opsbro_start() {
  opsbro_run agent service-install </dev/null >/dev/null || return 1
  opsbro_deadline=$(($(date +%s) + opsbro_start_seconds))
  while :; do
    opsbro_new_pid=$(opsbro_pid)
    [ -z "$opsbro_new_pid" ] || [ "$opsbro_new_pid" = "$opsbro_old_pid" ] || break
    [ "$(date +%s)" -lt "$opsbro_deadline" ] || return 1
    sleep 1
  done
  sleep 5
  [ "$(opsbro_pid)" = "$opsbro_new_pid" ]
}

opsbro_roll_back() {
  [ -n "$opsbro_previous" ] && [ "$opsbro_previous" != "${opsbro_home##*/}" ] ||
    opsbro_fail 'the agent did not start. Run "opsbro agent start" there to see the error.'
  opsbro_say "the new agent did not start; rolling back to $opsbro_previous"
  opsbro_link "$opsbro_previous" "$opsbro_lib/current"
  opsbro_old_pid=
  opsbro_start ||
    opsbro_fail "the new agent did not start, and neither did $opsbro_previous after the rollback. No agent is running."
  rm -rf "$opsbro_home"
  opsbro_fail "the new agent did not start. Rolled back to $opsbro_previous, which is running."
}

# A host that is enrolled or has a key of another zone keeps its membership.
opsbro_configure_cluster() {
  if [ -e "$opsbro_data/gossip/$opsbro_zone.key" ]; then return 0; fi
  for opsbro_key in "$opsbro_data"/gossip/*.key; do
    if [ -e "$opsbro_key" ]; then opsbro_seed=; fi
  done
  if [ -z "$opsbro_seed" ]; then
    opsbro_say 'membership unchanged'
    return 0
  fi
  opsbro_run agent parameters set zone "$opsbro_zone" </dev/null >/dev/null
  opsbro_run agent parameters add seeds "$opsbro_seed" </dev/null >/dev/null
  printf '%s\n' "$opsbro_zone_key" | opsbro_run zone key import --zone "$opsbro_zone" >/dev/null
}

opsbro_deploy() {
  trap 'opsbro_code=$?; rm -rf "$opsbro_upload" ${opsbro_work:+"$opsbro_work"}; exit $opsbro_code' EXIT
  trap 'exit 130' INT TERM
  # A lost connection must not interrupt an upgrade between the switch and the rollback.
  trap '' HUP PIPE
  opsbro_prepare
  opsbro_make_places
  opsbro_previous=$(readlink "$opsbro_lib/current" || :)
  opsbro_old_pid=$(opsbro_pid)
  opsbro_put_program
  opsbro_switch
  "$opsbro_bin" version </dev/null >/dev/null || opsbro_roll_back
  if [ -n "$opsbro_join_string" ]; then
    opsbro_enrol "$opsbro_join_string"
  elif [ -n "$opsbro_seed" ]; then
    opsbro_configure_cluster
  fi
  opsbro_start || opsbro_roll_back
  opsbro_say 'agent started'
  opsbro_remove_old
  if [ -n "$opsbro_seed" ]; then
    opsbro_joined=$(opsbro_run gossip join "$opsbro_seed" </dev/null 2>&1) ||
      opsbro_fail "the agent is running but did not join the cluster. $opsbro_joined"
    opsbro_say "joined zone $opsbro_zone"
  fi
  if [ -z "$opsbro_previous" ]; then
    echo 'opsbro-result: installed'
  elif [ "$opsbro_previous" = "${opsbro_home##*/}" ]; then
    echo 'opsbro-result: restarted'
  else
    echo 'opsbro-result: upgraded'
  fi
}

# Output can fail after the connection is lost.
opsbro_say() {
  printf '%s\n' "$*" 2>/dev/null || :
}
