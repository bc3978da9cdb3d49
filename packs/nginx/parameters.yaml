url:
  type: string
  default: http://127.0.0.1/nginx_status
  help: URL of the stub_status page. A remote URL is queried even if nginx is not running locally.
