#!/bin/bash
# build-images.sh MINIMAL_ROOT DIRECTORY
# Writes a bootable disk for each security module. Run it in its own mount namespace.
set -euo pipefail
mkdir "$2" && cd "$2"
cp -a "$1" root
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
inside() { chroot root bash -euo pipefail -c "$1"; }
install='apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io'

mount -t proc -o ro proc root/proc
printf '#!/bin/sh\nexit 101\n' >root/usr/sbin/policy-rc.d
chmod 755 root/usr/sbin/policy-rc.d
echo '/dev/vda1 / ext4 errors=remount-ro 0 1' >root/etc/fstab
echo 'deb http://deb.debian.org/debian-security trixie-security main' >>root/etc/apt/sources.list
inside 'apt-get update -qq'

# Under emulation, initramfs-tools would add minutes to a kernel update.
inside "$install tiny-initramfs"
mkdir -p root/etc/tiny-initramfs
printf 'AUTO_MODULES=no\nINCLUDE_MODULES=virtio_blk\n' >>root/etc/tiny-initramfs/tiny-initramfs.conf
inside "$install grub-pc systemd-sysv udev dbus libpam-systemd systemd-timesyncd kmod openssh-server \
  sudo cron logrotate git nftables conntrack nginx apparmor selinux-basics selinux-policy-default \
  auditd lvm2 dmeventd thin-provisioning-tools e2fsprogs xfsprogs btrfs-progs"

# The host runs the previous kernel. A mirror may have only the newest metapackage, so we write the
# previous one. The update waits in a local repository, which a test enables.
inside "
previous=\$(apt-cache pkgnames linux-image- | grep -E '^linux-image-[0-9].*[0-9]-cloud-amd64$' | sort -V | tail -2 | head -1)
$install \$previous
mkdir -p /tmp/meta/DEBIAN /srv/updates
cat >/tmp/meta/DEBIAN/control <<END
Package: linux-image-cloud-amd64
Version: \$(dpkg-query -Wf '\${Version}' \$previous)
Architecture: amd64
Maintainer: The OpsBro authors
Depends: \$previous
Description: The kernel before the update
END
dpkg-deb --build /tmp/meta /tmp/meta.deb && dpkg -i /tmp/meta.deb
apt-get clean
$install --download-only linux-image-cloud-amd64
mv /var/cache/apt/archives/*.deb /srv/updates
rm -r /tmp/meta* /var/lib/apt/lists/*_*"
(
  cd root/srv/updates
  dpkg-scanpackages . >Packages
  printf 'Origin: Debian\nLabel: Debian-Security\nCodename: trixie-security\nDate: %s\nSHA256:\n %s %s Packages\n' \
    "$(date -Ru)" "$(sha256sum <Packages | cut -c -64)" "$(stat -c %s Packages)" >Release
)
: >root/etc/apt/sources.list

# Each guest has its own subnet, which its first interface's MAC address selects.
for subnet in 1 2; do
  cat >root/etc/systemd/network/10-guest-$subnet.network <<END
[Match]
MACAddress=52:54:00:00:0$subnet:01
[Network]
Address=10.232.$subnet.2/24
NTP=10.232.$subnet.1
END
done
echo guest >root/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 guest\n' >root/etc/hosts
: >root/etc/resolv.conf
tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
ssh-keygen -q -t ed25519 -N '' -C root -f key
install -D -m 600 key.pub root/root/.ssh/authorized_keys
chmod 700 root/root/.ssh
inside 'systemctl enable systemd-networkd; systemctl disable nginx auditd'
# Debian's SELinux policy makes this unit fail, and the guests do not need it.
inside 'systemctl disable systemd-network-generator'
rm root/usr/sbin/policy-rc.d

# grub-install needs a block device, so we copy its parts. A kernel update rewrites grub.cfg.
mkdir -p root/boot/grub root/etc/default/grub.d
cp -r root/usr/lib/grub/i386-pc root/boot/grub
inside "grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' -o /boot/grub/i386-pc/core.img biosdisk part_msdos ext2"
umount root/proc

# write_disk NAME KERNEL_OPTIONS
write_disk() {
  # With randomized addresses, QEMU translates a program and its libraries again at each start.
  local options="console=ttyS0 panic=5 norandmaps $2"
  printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_DISABLE_LINUX_UUID=true\nGRUB_CMDLINE_LINUX="%s"\n' \
    "$options" >root/etc/default/grub.d/guest.cfg
  printf 'linux /vmlinuz root=/dev/vda1 ro quiet %s\ninitrd /initrd.img\nboot\n' "$options" >root/boot/grub/grub.cfg
  [ "$1" != selinux ] || inside 'setfiles -m -F /etc/selinux/default/contexts/files/file_contexts /'
  truncate -s 4G "$1.raw"
  echo 'start=2048, type=83, bootable' | sfdisk -q "$1.raw"
  mke2fs -q -t ext4 -d root -E offset=1048576 "$1.raw" 4095M
  dd if=root/boot/grub/i386-pc/boot.img of="$1.raw" bs=440 count=1 conv=notrunc status=none
  dd if=root/boot/grub/i386-pc/core.img of="$1.raw" seek=1 conv=notrunc status=none
}

write_disk apparmor ''
sed -i 's/^SELINUX=.*/SELINUX=enforcing/' root/etc/selinux/config
rm -f root/.autorelabel
inside 'systemctl enable auditd'
write_disk selinux security=selinux
rm -r root
