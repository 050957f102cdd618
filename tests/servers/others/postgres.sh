# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='psql pg_config'
install() { "$(pg_config --bindir)/initdb" -D data && echo 'host all all all trust' >>data/pg_hba.conf; }
serve() { exec "$(pg_config --bindir)/postgres" -D data -h '*' -k /tmp; }
request() { psql -h "$1" postgres -c 'create table if not exists t (n int); insert into t values (1)'; }
