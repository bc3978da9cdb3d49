summary: Web frontend
group: web
healthy_if: "{{checks.site.port.state}} == 'ok'"
