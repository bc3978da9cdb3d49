- name: Report the Redis servers in Paris
  hosts: service_redis:&zone_paris
  gather_facts: false
  tasks:
    - name: Show each node
      ansible.builtin.debug:
        msg: "{{ opsbro_name }} runs {{ opsbro_os }}"
