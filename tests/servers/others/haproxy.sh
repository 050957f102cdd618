# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='haproxy'
install() {
  cat >haproxy.cfg <<END
defaults
  mode http
  timeout connect 1s
  timeout client 9s
  timeout server 9s
listen front
  bind :8000
  server back 127.0.0.1:8001 check
frontend back
  bind 127.0.0.1:8001
  http-request return status 200 content-type text/plain string hello
END
}
serve() { exec haproxy -W -db -f haproxy.cfg; }
request() { curl -sSf "http://$1:8000/" | grep hello; }
