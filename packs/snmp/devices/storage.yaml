summary: Usage of each file system, from HOST-RESOURCES-MIB
columns:
  name: 1.3.6.1.2.1.25.2.3.1.3
  size: 1.3.6.1.2.1.25.2.3.1.5
  type: 1.3.6.1.2.1.25.2.3.1.2
  block_bytes: 1.3.6.1.2.1.25.2.3.1.4
  used: 1.3.6.1.2.1.25.2.3.1.6
lookups:
  # hrFSAccess, where 2 is read-only.
  access: { value: 1.3.6.1.2.1.25.3.8.1.5, where: 1.3.6.1.2.1.25.3.8.1.2, is: "{{item.name}}" }
  # UCD-SNMP-MIB knows the space that is not reserved for root.
  total_kib: { value: 1.3.6.1.4.1.2021.9.1.6, where: 1.3.6.1.4.1.2021.9.1.2, is: "{{item.name}}" }
  free_kib: { value: 1.3.6.1.4.1.2021.9.1.7, where: 1.3.6.1.4.1.2021.9.1.2, is: "{{item.name}}" }
name: "{{variables.name}}"
variables:
  # Junos writes "DEVICE, mounted on: MOUNT", and FreeBSD "MOUNT, type: TYPE, dev: DEVICE".
  text: "str({{item.name||''}})"
  name: "{{variables.text}}.split('mounted on:')[-1].strip()"
  mount: "{{variables.name}}.split(', type: ')[0]"
  # Large volumes overflow these signed 32-bit values.
  size: "int({{item.size}}) % 2 ** 32"
  used: "int({{item.used}}) % 2 ** 32"
  block_bytes: "int({{item.block_bytes||0}})"
  # Fixed, removable, RAM, flash and network disks; or a path that is not memory or an optical disc.
  is_volume: >-
    regexp_match('[.]25[.]2[.]1[.](4|5|8|9|10)$', str({{item.type||''}}))
    or ({{variables.mount}}.startswith('/') and not regexp_match('[.]25[.]2[.]1[.][2367]$', str({{item.type||''}})))
  is_pseudo: >-
    regexp_match('(^|type: )(dev|fdesc|kern|(junos|lin)?proc|(lin)?sys)fs\\b|/packages/mnt/', {{variables.text}})
    or ({{variables.used}} == {{variables.size}} and 0 < {{variables.size}} * {{variables.block_bytes}} <= 8192)
  # Optical discs, AppImages and live systems, which many agents report as fixed disks.
  is_image_path: >-
    regexp_match('^(/mnt|(/run)?/media(/[^/]+)?)?/(cdrom|cdrecorder|dvd|dvdrom|sr)[0-9]*$|/[.]mount_[^/]+$|^/rofs$|^/(run|lib)/live/(mount/)?(medium$|rootfs/)|^/run/initramfs/live$', {{variables.mount}})
  # A read-only image is always full.
  is_image: >-
    {{variables.used}} == {{variables.size}} and ({{item.access||1}} == 2 or {{variables.is_image_path}}
    or (regexp_match('^/dev/(md|loop|vn)[0-9]+([.]uzip)?,|^/rom$|type: (cd9660|squashfs)', {{variables.text}})
    and not regexp_match('/(tmp|mfs|var|config)(/|$)', {{variables.mount}})))
  is_ignored: >-
    {{parameters.storage_ignored}} != '' and (regexp_match({{parameters.storage_ignored}}, {{variables.mount}})
    or regexp_match({{parameters.storage_ignored}}, {{variables.text}}.removeprefix('/dev/')))
  # A size that overflowed can be below the used space. Other devices stop at the largest value.
  is_plausible: "{{variables.used}} <= {{variables.size}} and {{variables.size}} not in (2 ** 31 - 1, 2 ** 32 - 1)"
  kib: "{{variables.size}} * {{variables.block_bytes}} / 1024"
  usable: >-
    min({{variables.size}}, {{variables.used}} + max(int({{item.free_kib||0}}), 0) * 1024 / {{variables.block_bytes}})
    if not is_missing({{item.free_kib}}) and abs(int({{item.total_kib||0}}) - {{variables.kib}}) < {{variables.kib}} / 100
    else {{variables.size}}
  percent: "round(100 * {{variables.used}} / {{variables.usable}}, 1) if {{variables.is_plausible}} else None"
  shown: "'%g' % {{variables.percent}}"
skip_if: >-
  not {{variables.is_volume}} or {{variables.is_pseudo}} or {{variables.is_image}} or {{variables.is_ignored}}
  or ({{variables.size}} == 0 and int({{item.used||0}}) == 0)
metrics:
  disk_percent: { value: "{{variables.percent}}", unit: percent, title: Disk usage }
  disk_used_bytes:
    value: "{{variables.used}} * {{variables.block_bytes}} if {{variables.is_plausible}} and {{variables.block_bytes}} > 0 else None"
    unit: bytes
    title: Used disk space
critical_if: "{{variables.is_plausible}} and {{variables.percent}} >= {{parameters.storage_critical}}"
warning_if: "{{variables.is_plausible}} and {{variables.percent}} >= {{parameters.storage_warning}}"
unknown_if: "not {{variables.is_plausible}}"
recover_if: "{{variables.is_plausible}} and {{variables.percent}} < {{parameters.storage_warning}} - 1"
ok_output: "{{variables.name}} is {{variables.shown}} % full"
warning_output: "{{variables.name}} is {{variables.shown}} % full (threshold {{parameters.storage_warning}} %)"
critical_output: "{{variables.name}} is {{variables.shown}} % full (threshold {{parameters.storage_critical}} %)"
unknown_output: "{{variables.name}} has an implausible size: {{item.used}} of {{item.size}} blocks are used; it may be too large for 32 bits"
attempts: 2
