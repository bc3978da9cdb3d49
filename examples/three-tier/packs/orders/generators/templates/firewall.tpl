destroy table inet orders
table inet orders {
  chain input {
    type filter hook input priority filter;
    iif lo accept
{% for member in enrolled_members('app') %}
    ip saddr {{ member.address }} accept
{% endfor %}
    tcp dport {{ parameters.db_port }} reject with tcp reset
  }
}
