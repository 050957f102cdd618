#!/bin/sh
# Kubernetes from outside: its incidents as pairs, Raft in a roll-out, the tables of kubectl, and what a report says.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
folder=$FAULTLINE_SOURCE_DIR/scenarios/kubernetes

# Each cause shows in every seed, and the same seeds hold with the cure, which is one setting.
for name in rollout-errors busy-probe no-room stuck-rollback idle-pods stale-route; do
  exits 1 "$SIMULATE" sweep "kubernetes/$name" --seeds 1..4
  says out 'violation in 4 of 4 seeds.*was expected;'
  exits 0 "$SIMULATE" sweep "kubernetes/$name-cured" --seeds 1..4
  for file in "$name" "$name-cured"; do
    grep -v -e '^  "name"' -e '^  "description"' -e '^  "expect"' "$folder/$file.json" | tr -d ' \n' | tr ',{}' '\n' | grep . >"$scratch/$file"
  done
  [ "$(diff "$scratch/$name" "$scratch/$name-cured" | grep -c '^[<>]')" -eq 2 ] || fail "$name and its cure differ in more than one setting"
done

exits 1 "$SIMULATE" run kubernetes/raft-rollout --seed 10
says out 'violation of raft.one-vote-per-term at raft-[0-4].*raft-[0-4] runs raft:v2'
exits 0 "$SIMULATE" sweep kubernetes/raft-rollout --seeds 6..10 --set systems.0.config.images.1.mutant=
exits 0 "$SIMULATE" sweep kubernetes/nemesis --seeds 1..10

exits 0 "$SIMULATE" replay kubernetes/no-room --until 40s --show pods
says out 'NAME READY STATUS RESTARTS AGE NODE web-.* 0/1 Pending 0 [23][0-9]s <none>'
says out "0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules"
[ "$(grep -c '1/1 *Running' "$scratch/out")" -eq 3 ] || fail "three old pods should run"
exits 0 "$SIMULATE" replay kubernetes/no-room --until 40s --show workloads
says out 'deployment/web 3/3 1 3'
exits 0 "$SIMULATE" replay kubernetes/no-room --until 40s --show nodes --set 'systems.0.config.actions=[{"at": "9s", "cordon": "m2"}]'
says out 'm2 Ready,SchedulingDisabled'

exits 0 "$SIMULATE" run kubernetes/rollout-errors-cured --verbose --set systems.0.config.images.0.image=wep \
  --set systems.0.config.objects.1.spec.trafficDistribution=PreferClose
says out 'deployment/web desired 3, ready 3, updated 3.*not checked.*trafficDistribution.*"wep" matches no container'
exits 1 "$SIMULATE" run kubernetes/no-room-cured --set 'systems.0.config.actions=[{"at": "9s", "delete": "pod/web-9"}]'
says out 'the action "delete pod/web-9" at 9s finds no such object'
exits 2 "$SIMULATE" run kubernetes/no-room-cured --set 'systems.0.config.images=[{"protocol": "raft", "mutant": "none-such"}]'
says err 'unknown mutant "none-such" of raft'
echo "five incidents and their cures, Raft in a roll-out, and the tables"
