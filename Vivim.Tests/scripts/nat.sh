#!/usr/bin/env bash
# Makes a small Internet of network namespaces, which has no route to the machine's own networks. It needs root.
#   nat.sh up NAME cone|symmetric    makes the namespaces NAME-HOST
#   nat.sh down NAME
# The hosts public1 to public4 are 11.0.0.1 to 11.0.0.4. The hosts home1 and home2 are 192.168.1.2 and 192.168.2.2, behind
# the NATs router1 and router2, which are 11.0.0.11 and 11.0.0.12 outside.
# That is no documentation range, because js-libp2p takes those for private. No packet can leave the namespaces.
set -euo pipefail
name=${2:?usage: nat.sh up NAME cone|symmetric, or nat.sh down NAME}
hosts=(switch public{1..4} router1 router2 home1 home2)

# join_internet HOST NUMBER
join_internet() {
  ip -n "$name-switch" link add "$1" type veth peer name wan netns "$name-$1"
  ip -n "$name-switch" link set "$1" master hub up
  ip -n "$name-$1" address add "11.0.0.$2/24" dev wan
  ip -n "$name-$1" link set wan up
}

# add_home NUMBER KIND
add_home() {
  local router=$name-router$1 home=$name-home$1 mapping=()
  join_internet "router$1" "1$1"
  ip -n "$router" link add lan type veth peer name lan netns "$home"
  ip -n "$router" address add "192.168.$1.1/24" dev lan
  ip -n "$router" link set lan up
  ip -n "$home" address add "192.168.$1.2/24" dev lan
  ip -n "$home" link set lan up
  ip -n "$home" route add default via "192.168.$1.1"

  if [ "$2" = symmetric ]; then mapping=(--random-fully); fi
  ip netns exec "$router" sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
  ip netns exec "$router" iptables -t nat -A POSTROUTING -o wan -j MASQUERADE "${mapping[@]}"
  ip netns exec "$router" iptables -A FORWARD -i wan -m conntrack --ctstate NEW,INVALID -j DROP
  # A router that took an early packet for itself would track it, and then map the home's port to another.
  ip netns exec "$router" iptables -A INPUT -i wan -j DROP
}

case $1 in
  up)
    for host in "${hosts[@]}"; do
      ip netns add "$name-$host"
      ip -n "$name-$host" link set lo up
    done
    ip -n "$name-switch" link add hub up type bridge forward_delay 0
    for number in {1..4}; do join_internet "public$number" "$number"; done
    add_home 1 "${3:-cone}"
    add_home 2 "${3:-cone}"
    ;;
  down)
    for host in "${hosts[@]}"; do ip netns delete "$name-$host" 2> /dev/null || true; done
    ;;
  *)
    echo "nat.sh: unknown command $1" >&2
    exit 2
    ;;
esac
