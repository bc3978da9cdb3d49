summary: Account and password hardening.
if: "{{parameters.look}} and system_get_os() == 'linux'"
mode: audit
interval: 10m
rules:
  # RE2 has no lookahead, so "any name except root" is spelled out.
  - name: Only root is root
    title: Only root has UID 0
    why: "A second account with UID 0 has root privileges under an unmonitored name."
    file-line: {file: /etc/passwd, match: "^\\s*(?:[^r:#\\s][^:]*|r|ro|roo|r[^o:][^:]*|ro[^o:][^:]*|roo[^t:][^:]*|root[^:]+):[^:]*:\\s*[+-]?0+:", present: false}
  - name: Every account has a password, or none can
    title: No accounts with empty passwords
    why: "An empty password field allows login with only the user name."
    file-line: {file: /etc/shadow, match: "^\\s*[^:#\\s][^:]*::", present: false}
  - name: Passwords are in the file for them
    title: All accounts use shadow passwords
    why: "Password hashes in /etc/passwd are readable by every local user, and an empty field requires no password."
    file-line: {file: /etc/passwd, match: "^\\s*[^:#+\\s-][^:]*:(?:[^x*!:][^:]*|x[^:]+)?:", present: false}
  - name: No foreign entries in passwd
    title: No NIS entries in /etc/passwd
    why: "Legacy + entries import accounts from NIS if a server is available."
    file-line: {file: /etc/passwd, match: "^\\s*\\+", present: false}
  - name: No foreign entries in shadow
    title: No NIS entries in /etc/shadow
    why: "Legacy + entries import accounts from NIS if a server is available."
    file-line: {file: /etc/shadow, match: "^\\s*\\+", present: false}
  - name: No foreign entries in group
    title: No NIS entries in /etc/group
    why: "Legacy + entries import accounts from NIS if a server is available."
    file-line: {file: /etc/group, match: "^\\s*\\+", present: false}
  - name: Passwords are hashed well
    title: Strong password hashing algorithm
    why: "DES and MD5 hashes can be brute-forced at billions of guesses per second."
    if: "file_exists('/etc/login.defs')"
    file-line: {file: /etc/login.defs, match: "^\\s*ENCRYPT_METHOD\\s+\"?(?:DES|MD5)", present: false}
