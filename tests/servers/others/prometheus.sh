# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='prometheus' start=15
install() { echo '{global: {scrape_interval: 1s}, scrape_configs: [{job_name: own, static_configs: [{targets: ["localhost:9090"]}]}]}' >p.yml; }
serve() { exec prometheus --config.file p.yml --storage.tsdb.path data; }
request() { curl -sSf "http://$1:9090/api/v1/query?query=up" | grep '"job":"own"'; }
