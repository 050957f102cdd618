# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='java /usr/share/zookeeper/bin/zkServer.sh'
serve() { exec java -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.ZooKeeperServerMain 2181 data; }
request() { curl -s "telnet://$1:2181" <<END | grep 'Mode: standalone'; }
srvr
END
