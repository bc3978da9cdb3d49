local all all peer
host all all 127.0.0.1/32 scram-sha-256
{% for member in enrolled_members('app') %}
host orders orders {{ member.address }}/32 scram-sha-256
{% endfor %}
