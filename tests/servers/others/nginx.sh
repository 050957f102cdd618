# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
# With Debian's own configuration.
programs='nginx' folders='/var/log/nginx /var/lib/nginx /var/www/html'
install() { echo hello >/var/www/html/index.html; }
serve() { exec nginx -g 'daemon off;'; }
request() { curl -sSf "http://$1/" | grep hello; }
