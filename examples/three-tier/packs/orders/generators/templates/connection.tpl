{% set database = service_members('postgresql') | first %}
[orders]
host={{ database.address }}
port={{ database.port }}
user=orders
password={{ parameters.db_password }}
