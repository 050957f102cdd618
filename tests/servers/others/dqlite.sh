# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='dqlite-demo' nodes=3 start=15
serve() {
  if [ "$NODE" != n2 ]; then set -- --join 10.0.0.2:9000; fi
  exec dqlite-demo --api 0.0.0.0:8000 --db "$ADDRESS:9000" --dir data "$@"
}
request() { curl -sSf -X PUT -d value "http://$1:8000/key" && curl -sSf "http://$1:8000/key" | grep value; }
