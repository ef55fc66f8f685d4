#!/usr/bin/env bash
# Adds, restarts, rebuilds and removes the nodes of a cluster with four validators (docs/operations/cluster.md).
. "$(dirname "$0")/site.sh"

# runs NODE KEY_FILE: that validator runs on that node.
runs() { administer 1 nodes list --json | jq -e --arg name "node$1" --arg did "$(did_of "$2")" \
  '.nodes[] | select(tostring | contains("\"" + $name + "\"")) | .validators | index($did)'; }

new_database primary
configure 1 "1, 2"
configure 2 "3, 4"
node 1 init --validators 4
start 1 2
commits 1

configure 3 ""
node 3 init
under_load 1 start 3
has_members 1 3
commits 3
pass "a node is added under load"

configure 2 3
configure 3 4
for n in 2 3; do restart $n; done
eventually runs 3 network/keys/validator-4.key
pass "a validator's home moves"

for n in 1 2 3; do under_load $((n % 3 + 1)) restart $n; done
says '"matches":true' vivim 3 chain verify --json
pass "all nodes restart one at a time under load, and nothing is lost"

stop 3
rm data3/{chain,state}.db*
start 3
says '"matches":true' vivim 3 chain verify --json
pass "a node that has lost its chain gets it from the others"

kill -9 "${pids[3]}"
eventually says 'node3.*missing' administer 1 nodes list
commits 1
start 3
eventually runs 3 network/keys/validator-4.key
pass "a killed node is listed as missing, returns, and gets its validator back"

administer 1 cluster down node3 --force
if wait "${pids[3]}"; then false; fi
commits 1
start 3
pass "a node is downed, exits with an error, and joins again"

rm network/keys/operator.key
says 'The operator key is new' node 1 init
for n in 1 2 3; do restart $n; done
has_members 1 3
pass "a lost operator key is replaced"

administer 1 cluster leave node3
wait "${pids[3]}"
administer 1 nodes forget node3
refuses 'node1, node2' administer 1 cluster leave node3
commits 2
stop 1 2
pass "a node leaves and is forgotten"
