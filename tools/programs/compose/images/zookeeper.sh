# shellcheck shell=sh
# The image `zookeeper`. Unless /conf/zoo.cfg is there, it is made of the variables ZOO_*. There is no admin server.
set -eu
step=$1
shift
data=${ZOO_DATA_DIR:-/data}
case $step:$1 in
  run:zkServer.sh)
    # shellcheck disable=SC2086 # these are several words
    exec java -Xmx1000m ${JVMFLAGS:-} -Dzookeeper.admin.enableServer=false -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
      org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
    ;;
  run:* | exec:*) PATH=$PATH:/usr/share/zookeeper/bin exec "$@" ;;
esac
mkdir -p /conf "$data" "${ZOO_DATA_LOG_DIR:-/datalog}"
[ -e "$data/myid" ] || echo "${ZOO_MY_ID:-1}" >"$data/myid"
[ ! -e /conf/zoo.cfg ] || exit 0
set -f
# shellcheck disable=SC2086 # each word is a line
printf '%s\n' "dataDir=$data" "dataLogDir=${ZOO_DATA_LOG_DIR:-/datalog}" "tickTime=${ZOO_TICK_TIME:-2000}" "initLimit=${ZOO_INIT_LIMIT:-5}" \
  "syncLimit=${ZOO_SYNC_LIMIT:-2}" "autopurge.snapRetainCount=${ZOO_AUTOPURGE_SNAPRETAINCOUNT:-3}" \
  "autopurge.purgeInterval=${ZOO_AUTOPURGE_PURGEINTERVAL:-0}" "maxClientCnxns=${ZOO_MAX_CLIENT_CNXNS:-60}" \
  "standaloneEnabled=${ZOO_STANDALONE_ENABLED:-true}" "4lw.commands.whitelist=${ZOO_4LW_COMMANDS_WHITELIST:-srvr}" \
  ${ZOO_SERVERS:-server.1=localhost:2888:3888;2181} ${ZOO_CFG_EXTRA:-} >/conf/zoo.cfg
