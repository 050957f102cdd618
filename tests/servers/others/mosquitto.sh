# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='mosquitto mosquitto_pub'
install() { printf 'listener 1883\nallow_anonymous true\npersistence true\n' >mosquitto.conf; }
serve() { exec mosquitto -c mosquitto.conf; }
request() { mosquitto_pub -h "$1" -q 2 -t topic -m hello; }
