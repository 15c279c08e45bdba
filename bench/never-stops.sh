#!/usr/bin/env bash
# Changes everything about a group of real processes while a client mints coins (docs/how-to/change-a-group.md).
# Fails if one operation fails, or if the final balance differs from the acknowledged operations.
#
# usage: bench/never-stops.sh [restart] [keys] [host] [grow]    (default: all four)
#   PORT       the first of 20 free ports on loopback (default: 7500)
#   SENDERS    connections to the gateway, with one operation in flight each (default: 4)
#   PAUSE      seconds between two operations of a sender (default: 0)
#   KINGCOBRA  the command line (default: that of this repository)
set -euo pipefail

kingcobra=${KINGCOBRA:-$(cd "$(dirname "$0")/.." && pwd)/kingcobra}
port=${PORT:-7500}
export KINGCOBRA_JAVA_OPTIONS=${KINGCOBRA_JAVA_OPTIONS:--Xmx512m}
[ $# -gt 0 ] || set -- restart keys host grow
for step; do
    [[ $step =~ ^(restart|keys|host|grow)$ ]] || { echo "never-stops: unknown step '$step'" >&2 && exit 2; }
done
work=$(mktemp -d)
cd "$work"
declare -a pids keys senders
voters=(0 1 2 3)
free=4

finish() {
    local status=$?
    # shellcheck disable=SC2046 # one word a process
    kill $(jobs -p) 2>/dev/null || true
    wait
    if [ $status = 0 ]; then rm -rf "$work"; else echo "never-stops: the logs are in $work" >&2; fi
}
trap finish EXIT

fail() {
    echo "FAIL $1"
    exit 1
}

await() {
    local deadline=$((SECONDS + 300))
    until "$@"; do
        [ ! -s failed ] || fail "an operation failed: $(head -n 1 failed)"
        [ $SECONDS -lt $deadline ] || fail "waited 300 s for: $*"
        sleep 0.5
    done
}

acknowledged() { wc -l <acknowledged; }
has_passed() { [ "$(acknowledged)" -gt "$1" ]; }
has_ended() { ! kill -0 "${pids[$1]}" 2>/dev/null; }
ready() { await grep -qs "is ready" "replica-$1.out"; }
govern() { "$kingcobra" govern "$@" >>govern.out; }

start() {
    rm -f "replica-$1.out"
    "$kingcobra" replica --id "$1" --key "${keys[$1]:-replica-$1}" --data "data-$1" >"replica-$1.out" 2>>"replica-$1.log" &
    pids[$1]=$!
}

stop() {
    kill "-${2:-TERM}" "${pids[$1]}" 2>/dev/null || true
    wait "${pids[$1]}" 2>/dev/null || true
}

new_key() {
    keys[$1]=replica-$1-$SECONDS
    "$kingcobra" client key "${keys[$1]}" >>govern.out
}

send() {
    local number=0 reply
    exec 3<>"/dev/tcp/127.0.0.1/$((port + 19))"
    echo "AUTH $(<token)" >&3
    until [ -e enough ]; do
        number=$((number + 1))
        echo "REQUEST:$1-$number mint 1 alice" >&3
        read -r reply <&3 || reply="the gateway closed the connection"
        [[ $reply == "REPLY:$1-$number OK "* ]] || { echo "$reply" >>failed && return 1; }
        echo "$reply" >>acknowledged
        [ "${PAUSE:-0}" = 0 ] || sleep "$PAUSE"
    done
}

step_restart() {
    for id in "${voters[@]}"; do
        stop "$id"
        start "$id"
        ready "$id"
    done
}

# rotate INDEX: a voter hands over to a successor, which gets the one free id below 5.
rotate() {
    local old=${voters[$1]}
    new_key "$free"
    govern replace "$old" "${keys[free]}" "localhost:$((port + free))"
    start "$free"
    govern await "$free"
    ready "$free"
    await has_ended "$old"
    rm -r "data-$old"
    voters[$1]=$free
    free=$old
}

step_keys() {
    for index in 0 1 2 3; do rotate $index; done
}

step_host() {
    stop "${voters[1]}" KILL
    rotate 1
}

step_grow() {
    for id in 5 6 7; do
        new_key $id
        govern add $id "${keys[id]}" "localhost:$((port + id))"
        start $id
        ready $id
    done
    "$kingcobra" status --timeout-ms 30000 || [ $? = 1 ] # under load, a replica may lag for a moment
    for id in 7 6 5; do
        govern remove $id --lower-f
        await has_ended $id
        wait "${pids[id]}"
    done
}

"$kingcobra" init --replicas 4 --dir group --port "$port" --heap-mb 512 >init.out
for id in 0 1 2 3; do start $id; done
for id in 0 1 2 3; do ready $id; done
govern permit alice
"$kingcobra" gateway --as authority --allow mint --token-file token --timeout 15 --listen "127.0.0.1:$((port + 19))" >gateway.out 2>gateway.log &
await test -s gateway.out
touch acknowledged
for sender in $(seq "${SENDERS:-4}"); do
    send "$sender" &
    senders+=($!)
done

for step; do
    "step_$step"
    await has_passed "$(acknowledged)"
    echo "$step: done after $SECONDS s, with $(acknowledged) operations so far"
done

touch enough
for sender in "${senders[@]}"; do
    wait "$sender" || fail "an operation failed: $(head -n 1 failed)"
done
balance=$("$kingcobra" client balance alice)
[ "$balance" -eq "$(acknowledged)" ] || fail "expected a balance of $(acknowledged), got $balance"
"$kingcobra" status --timeout-ms 30000
echo "PASS $balance operations, none failed, each executed once"
