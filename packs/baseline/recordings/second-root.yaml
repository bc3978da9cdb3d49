summary: A host with a second UID 0 account and an empty password.
groups: [linux]
parameters: { look: true }
files:
  /etc/passwd: |
    root:x:0:0:root:/root:/bin/bash
    toor:x:0:0::/root:/bin/sh
  /etc/shadow: |
    root:*:19000:0:99999:7:::
    toor::19000:0:99999:7:::
  /etc/group: |
    root:x:0:
  /etc/login.defs: |
    ENCRYPT_METHOD SHA512
moments:
  - lasts: 1m
    expect:
      rules:
        Only root is root: drifted
        Every account has a password, or none can: drifted
        Passwords are in the file for them: compliant
        Passwords are hashed well: compliant
