url:
  type: string
  default: ''
  help: Grafana URL, such as http://127.0.0.1:3000. If empty, nothing is sent.
token:
  type: string
  default: ''
  secret: true
  bound_to: [url]
  help: Grafana service account token with the Admin role or permission to write data sources.
server:
  type: string
  default: ''
  help: OpsBro server URL as reachable from Grafana, such as https://ops.example.org:7788.
server_token:
  type: string
  default: ''
  secret: true
  bound_to: [url, server]
  help: OpsBro API token with the metrics:read scope. It is stored in Grafana.
