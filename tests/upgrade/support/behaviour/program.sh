#!/bin/sh
# Replaces the programs that rules run in a scratch root, and logs each call that is not a query.
name=${0##*/}

# The settings that a service would load now.
loaded() {
  for file; do [ ! -e "$file" ] || printf ' %s=%s' "${file##*/}" "$(head -c 40 "$file" | tr '\n' ' ' | sed 's/ $//')"; done
}

install_package() {
  printf 'Package: %s\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n\n' "$1" >>/var/lib/dpkg/status
  [ "$1" != nginx ] || ln -s ../sites-available/default /etc/nginx/sites-enabled/default
}

case "$name $*" in
  'systemctl show '*)
    for unit; do :; done
    unit=${unit%.service}
    [ -e "/run/$unit.start" ] || [ -e "/run/$unit.restart" ] && active=active || active=inactive
    [ -e "/run/$unit.enable" ] && enabled=enabled || enabled=disabled
    printf 'LoadState=loaded\nActiveState=%s\nUnitFileState=%s\n' $active $enabled
    exit ;;
  'apt-get '*--simulate* | 'apt-get '*' -s '* | 'apt-cache '* | 'nft '*list* | 'ip '*show* | 'sshd '*-T* | 'visudo -c -f /etc/sudoers' | 'visudo -V')
    exit ;;
  'apt-get indextargets '* | 'modprobe --showconfig' | 'modprobe --show-depends '*)
    exit ;;
  'nft '*)
    # A temporary network namespace only yields a rule's normal form.
    [ "$(readlink /proc/self/ns/net)" = "$(readlink /proc/1/ns/net)" ] || exit 0 ;;
esac

case $name in
  reload | standby) echo "$name, with$(loaded /srv/app/*.conf)" ;;
  build) echo build ;;
  systemctl) echo "$name $*$([ "$1" != reload ] || { printf ', with' && loaded /etc/$2/conf.d/* /etc/$2/*.pem /etc/$2/*.cfg; })" ;;
  *) echo "$name $*" | sed 's|/proc/[0-9]*/fd/[0-9]*|FILE|g' ;;
esac >>/host/commands

case $name in
  build) cp /srv/app/app.src /srv/app/app.conf ;;
  standby) echo 'not running' >&2 && exit 1 ;;
  systemctl) for unit; do :; done && touch "/run/${unit%.service}.$1" ;;
  apt-get) for word; do case $word in nginx | haproxy | cron | sudo) install_package "$word" ;; esac; done ;;
  useradd | usermod | groupadd) exec "/usr/sbin/$name" "$@" ;;
esac
