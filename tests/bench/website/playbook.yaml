# The equivalent of examples/website. One play with the free strategy builds all hosts in parallel.
- hosts: all
  gather_facts: false
  strategy: free
  vars:
    port: 8443
    admins:
      - { name: oncall, present: true, ssh_keys: ["{{ public_key }}"] }
      - { name: release, present: true, ssh_keys: ["{{ public_key }}"] }
  tasks:
    - when: "'web' in group_names"
      block:
        - apt: { name: [nginx, cron, sudo], cache_valid_time: 3600 }
        - copy: { dest: /var/www/html/index.html, content: "It works.\n", mode: "644" }
        - file: { path: /etc/nginx/sites-enabled/default, state: absent }
          notify: Reload nginx
        - copy: { dest: /etc/nginx/website.pem, src: "{{ tls_pem }}", mode: "600" }
          notify: Reload nginx
        - template: { dest: /etc/nginx/conf.d/website.conf, src: nginx.j2 }
          notify: Reload nginx
        - systemd: { name: nginx, state: started, enabled: true }
    - when: inventory_hostname == groups.web[0]
      cron:
        name: website-backup
        minute: "30"
        hour: "2"
        job: tar -czf /var/backups/website.tar.gz -C /var/www html
    - when: "'balancer' in group_names"
      block:
        - apt: { name: [haproxy, sudo], cache_valid_time: 3600 }
        - template: { dest: /etc/haproxy/haproxy.cfg, src: haproxy.j2, validate: haproxy -c -f %s }
          notify: Reload HAProxy
        - systemd: { name: haproxy, state: started, enabled: true }
    - loop: "{{ admins }}"
      user: { name: "{{ item.name }}", shell: /bin/bash, state: "{{ item.present | ternary('present', 'absent') }}" }
    - loop: "{{ admins | selectattr('present') }}"
      file: { path: "/home/{{ item.name }}/.ssh", state: directory, owner: "{{ item.name }}", mode: "700" }
    - loop: "{{ admins | selectattr('present') }}"
      copy:
        dest: /home/{{ item.name }}/.ssh/authorized_keys
        content: "{{ item.ssh_keys | join('\n') }}\n"
        owner: "{{ item.name }}"
        mode: "600"
    - loop: "{{ admins }}"
      lineinfile:
        path: /etc/sudoers.d/{{ item.name }}
        line: "{{ item.name }} ALL=(ALL) NOPASSWD: ALL"
        state: "{{ item.present | ternary('present', 'absent') }}"
        create: true
        mode: "440"
        validate: visudo -cf %s
  handlers:
    - name: Reload nginx
      systemd: { name: nginx, state: reloaded }
    - name: Reload HAProxy
      systemd: { name: haproxy, state: reloaded }
