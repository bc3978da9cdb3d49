server {
  listen {{ parameters.port }} ssl;
  ssl_certificate /etc/nginx/website.pem;
  ssl_certificate_key /etc/nginx/website.pem;
  root /var/www/html;
  add_header X-Served-By $hostname;
}
