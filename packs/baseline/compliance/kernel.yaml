summary: Kernel hardening.
if: "{{parameters.look}} and system_get_os() == 'linux'"
mode: audit
# No file change announces this drift.
interval: 1m
rules:
  - name: Addresses of programs are random
    title: ASLR is enabled
    why: "Without ASLR, an exploit can predict code and stack addresses."
    if: "file_exists('/proc/sys/kernel/randomize_va_space')"
    sysctl: {key: kernel.randomize_va_space, value: 2, kept: false, persist_changes: true}
  - name: The log of the kernel is for root
    title: Kernel log access is restricted
    why: "The kernel log reveals addresses and devices that help an attacker."
    if: "file_exists('/proc/sys/kernel/dmesg_restrict')"
    sysctl: {key: kernel.dmesg_restrict, value: 1, kept: false, persist_changes: true}
  - name: Addresses of the kernel are hidden
    title: Kernel pointers are hidden
    why: "Exposed kernel pointers make kernel vulnerabilities easier to exploit."
    if: "file_exists('/proc/sys/kernel/kptr_restrict')"
    sysctl: {key: kernel.kptr_restrict, value: 1, also_accept: [2], kept: false, persist_changes: true}
  - name: Programs do not debug their neighbours
    title: Use of ptrace is restricted
    why: "With unrestricted ptrace, a compromised process can read secrets from all processes of the same user."
    if: "file_exists('/proc/sys/kernel/yama/ptrace_scope')"
    sysctl: {key: kernel.yama.ptrace_scope, value: 1, also_accept: [2, 3], kept: false, persist_changes: true}
  - name: Privileged programs leave no memory behind
    title: Setuid core dumps are disabled
    why: "Core dumps of setuid programs can contain data that only root should read."
    if: "file_exists('/proc/sys/fs/suid_dumpable')"
    sysctl: {key: fs.suid_dumpable, value: 0, kept: false, persist_changes: true}
  - name: Nobody links to files of others
    title: Hard link protection is enabled
    why: "Hard links in shared directories can trick a root process into writing to the wrong file."
    if: "file_exists('/proc/sys/fs/protected_hardlinks')"
    sysctl: {key: fs.protected_hardlinks, value: 1, kept: false, persist_changes: true}
  - name: Links in shared directories are not followed
    title: Symlink protection is enabled
    why: "A symlink with a predictable name in /tmp can redirect a write by root."
    if: "file_exists('/proc/sys/fs/protected_symlinks')"
    sysctl: {key: fs.protected_symlinks, value: 1, kept: false, persist_changes: true}
  - name: Foreign files in shared directories are not opened for writing
    title: Files in sticky directories are protected
    why: "An attacker who creates a file with a predictable name can read what root writes to it."
    if: "file_exists('/proc/sys/fs/protected_regular')"
    sysctl: {key: fs.protected_regular, value: 2, also_accept: [1], kept: false, persist_changes: true}
  - name: Magic keys do not reach the kernel
    title: Magic SysRq key is restricted
    why: "Unrestricted SysRq lets anyone at a console kill processes or dump kernel state without logging in. The distribution defaults 16, 176 and 438 prevent that and pass, although 176 and 438 still permit a reboot."
    if: "file_exists('/proc/sys/kernel/sysrq')"
    sysctl: {key: kernel.sysrq, value: 0, also_accept: [16, 176, 438], kept: false, persist_changes: true}
