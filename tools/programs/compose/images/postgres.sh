# shellcheck shell=sh
# The image `postgres`, with the newest version that is installed. It reads PGDATA, POSTGRES_USER, POSTGRES_PASSWORD, POSTGRES_DB,
# POSTGRES_HOST_AUTH_METHOD and POSTGRES_INITDB_ARGS, and runs the files in /docker-entrypoint-initdb.d. With _FILE, the user,
# the password and the database are read from a file.
set -eu
step=$1
shift
PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
[ -z "${POSTGRES_USER_FILE:-}" ] || POSTGRES_USER=$(cat "$POSTGRES_USER_FILE")
[ -z "${POSTGRES_PASSWORD_FILE:-}" ] || POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
[ -z "${POSTGRES_DB_FILE:-}" ] || POSTGRES_DB=$(cat "$POSTGRES_DB_FILE")
export PGDATA="${PGDATA:-/var/lib/postgresql/data}" POSTGRES_USER="${POSTGRES_USER:-postgres}"
export POSTGRES_DB="${POSTGRES_DB:-$POSTGRES_USER}"
mkdir -p /run/postgresql
case $step:$1 in exec:*) ;; *:-*) set -- postgres "$@" ;; esac
[ "$step" = setup ] || exec "$@"
[ "$1" = postgres ] && [ ! -s "$PGDATA/PG_VERSION" ] || exit 0

method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
if [ -z "${POSTGRES_PASSWORD:-}" ] && [ "$method" != trust ]; then
  echo "the image needs POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust"
  exit 1
fi
mkdir -p "$PGDATA"
chmod 700 "$PGDATA"
printf '%s\n' "${POSTGRES_PASSWORD:-unused}" >/run/postgresql/password
eval "initdb --no-sync --auth=trust --username=\"\$POSTGRES_USER\" --pwfile=/run/postgresql/password ${POSTGRES_INITDB_ARGS:-}"
echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"

pg_ctl --wait --options="-c listen_addresses=" start
sql() { psql --no-psqlrc --set ON_ERROR_STOP=1 --host /run/postgresql --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" "$@"; }
[ "$POSTGRES_DB" = postgres ] || createdb --host /run/postgresql --username "$POSTGRES_USER" "$POSTGRES_DB"
for file in /docker-entrypoint-initdb.d/*; do
  case $file in
    *.sh) bash -e "$file" ;;
    *.sql) sql --file "$file" ;;
    *.sql.gz) gzip --decompress --stdout "$file" | sql ;;
    *) [ ! -e "$file" ] || echo "not run: $file" ;;
  esac
done
pg_ctl --wait stop
