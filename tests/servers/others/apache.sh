# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
# With Debian's own configuration.
programs='apache2' folders='/var/log/apache2 /var/lock/apache2 /var/www/html'
install() { echo hello >/var/www/html/index.html; }
serve() {
  # shellcheck source=/dev/null
  . /etc/apache2/envvars
  mkdir -p "$APACHE_RUN_DIR" && rm -f "$APACHE_PID_FILE"
  APACHE_RUN_USER=user APACHE_RUN_GROUP=user exec apache2 -D FOREGROUND
}
request() { curl -sSf "http://$1/" | grep hello; }
