#!/usr/bin/env bash
# Creates the role and the database vivim on Patroni's primary, with the content of the single server if there was one.
# compose.yml runs it in that server's image, on its volume. With arguments, it runs those instead, such as pg_dump.
#
# Two usable copies of the signer rows would let a validator sign twice. So the copy gets the name vivim only after the
# old server can no longer start. The script may be killed at any point, and run again.
set -euo pipefail
[ $# -eq 0 ] || exec "$@"

fail() {
  echo "$1" >&2
  exit 1
}

sql() { psql --no-psqlrc --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 "$@"; }

# finds TABLE_AND_CONDITION: a failed query must not pass for an empty answer.
finds() {
  local count
  count=$(sql --command "SELECT count(*) FROM $1") || fail "the primary does not answer: run up again"
  [ "$count" -gt 0 ]
}

has_database() { finds "pg_database WHERE datname = '$1'"; }

# Patroni names a standby only once it has recorded it as the one to promote.
await_standby() {
  local condition="sync_state IN ('sync', 'quorum') AND current_setting('synchronous_standby_names') NOT LIKE '%*%'"
  local problem
  until problem=$(finds "pg_stat_replication WHERE $condition" 2>&1); do
    [[ $problem != *'password authentication failed'* ]] || [ $SECONDS -lt 30 ] ||
      fail "DATABASE_ADMIN_PASSWORD is not that of the first start: $problem"
    [ $SECONDS -lt 600 ] || fail "no primary has a synchronous standby; see the logs of db1, db2 and db3. $problem"
    sleep 1
  done
}

control_old_server() { setpriv --reuid postgres --regid postgres --init-groups pg_ctl --timeout 600 --silent "$@"; }

copy_old_database() {
  if pg_isready --quiet --host postgres; then fail "the single server is still running: use up, which replaces it"; fi
  sql --command 'DROP DATABASE IF EXISTS vivim_new WITH (FORCE)' --command 'CREATE DATABASE vivim_new OWNER vivim'
  control_old_server start --options "-c listen_addresses='' -c unix_socket_directories=/tmp"
  pg_dump --host /tmp --username vivim --no-owner --no-privileges vivim |
    PGPASSWORD=$POSTGRES_PASSWORD sql --username vivim --single-transaction --file - --output /dev/null vivim_new
  control_old_server stop
}

await_standby
finds "pg_roles WHERE rolname = 'vivim'" || sql << 'END'
\getenv password POSTGRES_PASSWORD
CREATE ROLE vivim LOGIN PASSWORD :'password';
END

if [ -e "$PGDATA/PG_VERSION" ]; then
  if has_database vivim; then
    fail "both the single server and Patroni's have a database vivim: remove the volumes of the one that has not signed last"
  fi
  copy_old_database
  mv "$PGDATA/PG_VERSION" "$PGDATA/PG_VERSION.moved"
  echo "the single server's database is copied, and that server can no longer start"
fi

# The image refuses a folder that has files but no PG_VERSION.
echo "The database is in db1, db2 and db3. Start with deploy/patroni/compose.yml." > "$PGDATA/MOVED"
sync "$PGDATA"

if ! has_database vivim; then
  has_database vivim_new || sql --command 'CREATE DATABASE vivim_new OWNER vivim'
  sql --command 'ALTER DATABASE vivim_new RENAME TO vivim'
fi
echo "the database vivim is ready"
