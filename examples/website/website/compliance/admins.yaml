summary: Admin accounts
if: is_in_group('web') or is_in_group('balancer')
mode: enforce
after: [packages]
rules:
  - for_each: "{{parameters.admins}}"
    user: { name: "{{item.name}}", shell: /bin/bash, present: "{{item.present}}" }
  - for_each: "{{parameters.admins}}"
    if: "{{item.present}}"
    after: []
    authorized-keys: { user: "{{item.name}}", keys: "{{item.ssh_keys}}", exclusive: true }
  - for_each: "{{parameters.admins}}"
    sudoers:
      name: "{{item.name}}"
      entry: "{{item.name}} ALL=(ALL) NOPASSWD: ALL"
      present: "{{item.present}}"
