summary: A port allowlist is configured
if: "len({{parameters.allowed}}) > 0"
groups: [watched-ports]
interval: 60s
