#!/bin/sh
# What a user does at Carrel, by a shell of its machine. Who waits there is waited for by the test, with a deadline.
portal=http://127.0.0.1:8080

carrel_is_ready() { until curl -sf -m 20 -o /dev/null "$portal/health/ready"; do sleep 1; done; }

sign_in() { # $1: name and password, with a colon between
    said=$(curl -s -u "$1" -H 'Content-Type: application/json' -d '{"scopes":["use","admin"]}' "$portal/api/v1/tokens")
    said=${said#*\"token\":\"}
    token=${said%%\"*}
}

ask() { # $1: path; then words for curl
    path=$1
    shift
    curl -s -m 60 -H "Authorization: Bearer $token" -H 'Content-Type: application/json' "$@" "$portal$path"
}

session_is() { # $1: its id, $2: state; says all of it, also if it ends instead
    while :; do
        said=$(ask "/api/v1/sessions/$1")
        case $said in *"\"state\":\"$2\""* | *'"state":"ended"'*) break ;; esac
        sleep 1
    done
    echo "$said"
}
