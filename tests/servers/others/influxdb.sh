# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='influxd'
serve() { INFLUXDB_META_DIR=meta INFLUXDB_DATA_DIR=data INFLUXDB_DATA_WAL_DIR=wal exec influxd; }
request() { curl -sSf "http://$1:8086/query" -d 'q=create database d' && curl -sSf "http://$1:8086/write?db=d" -d 'visits value=1'; }
