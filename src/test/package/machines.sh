# Shared by `setup` and `arm64`: up to three systems, n1 to n3, that can reach only each other.
# The caller loads system.sh and outside.sh first.
# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables

on() { # name; selects the system
    name=$1 system=$place/$suite.$1
    machine=$(cat "$work/$1.pid" 2>/dev/null) || machine=
}
shut_down_all() { for each in n3 n2 n1; do on "$each" && shut_down; done; }

# The first machine's interface is also the switch for the others.
power_on() { # number
    on "n$1"
    boot
    echo "$machine" >"$work/$name.pid"
    if [ "$1" = 1 ]; then
        in_network ip link add eth0 address 02:00:00:00:00:01 type bridge mcast_snooping 0
        switch=$machine
        # A bridge without a connected port has no carrier, so Carrel would not use its address.
        in_network ip link add port master eth0 up type veth peer name plug
        in_network ip link set plug up
    else
        nsenter --target "$switch" --net ip link add "$name" master eth0 up type veth peer name eth0 netns "$machine"
    fi
    in_network ip address add "10.38.0.$1/24" dev eth0
    in_network ip link set eth0 up
    in_network ip route add default dev eth0
}

# The output stays in $work/NAME.log.
type_in() { # command
    started=$(date +%s)
    it "$name: $*" inside "$@"
    cat "$place/output" >>"$work/$name.log"
    echo "$name: $1 $2 took $(($(date +%s) - started)) s"
}
