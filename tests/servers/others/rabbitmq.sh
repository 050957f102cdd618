# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='/usr/lib/rabbitmq/bin/rabbitmq-server' folders='/var/lib/rabbitmq /var/log/rabbitmq' start=20
install() { echo 'loopback_users = none' >rabbitmq.conf && echo '[rabbitmq_management].' >plugins; }
serve() { RABBITMQ_CONFIG_FILE=/node/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=/node/plugins exec "$programs"; }
# It publishes a message, and takes it again.
request() { curl -sSf -u guest:guest "http://$1:15672/api/aliveness-test/%2F" | grep ok; }
