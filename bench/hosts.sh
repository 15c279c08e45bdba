#!/usr/bin/env bash
# Runs four replicas and their clients on hosts that are network namespaces (docs/internals/test-across-distance.md).
#
# usage: bench/hosts.sh faults  [--seconds 120] [--rtt-ms 80] [--mbit 20] [--seed 1] [--plant-stale-read]
#        bench/hosts.sh measure [--seconds 120] [--rtt-ms 80] [--mbit 20] [--bytes 100] [--writers 1] [--warmup-seconds 30]
#   KINGCOBRA  the absolute path of the command line (default: that of this repository)
# Exit status: 0 passed, 1 failed, 2 wrong usage, 77 a tool or a privilege is missing.
set -euo pipefail

home=$(cd "$(dirname "$0")/.." && pwd)
kingcobra=${KINGCOBRA:-$home/kingcobra}
export PATH=$PATH:/usr/sbin:/sbin:$home/target/tools/bin LC_NUMERIC=C
export KINGCOBRA_JAVA_OPTIONS=${KINGCOBRA_JAVA_OPTIONS:--Xmx2200m}
arguments=("$@") mode=${1:-} plant=() pids=()
declare -A option=([seconds]=120 [rtt-ms]=80 [mbit]=20)
# Hosts 0 to 3 run the replicas, and hosts 4 and 5 the clients.
replicas="0 1 2 3" hosts="0 1 2 3 4 5"

quit() {
    echo "hosts: $2" >&2
    exit "$1"
}

usage() { quit 2 "$1"$'\n'"$(sed -n '/^# usage/,/^# Exit/s/^# //p' "$0")"; }

case $mode in
    faults) option+=([seed]=1) ;;
    measure) option+=([bytes]=100 [writers]=1 [warmup-seconds]=30) ;;
    *) usage "expected faults or measure" ;;
esac
while shift && [ $# -gt 0 ]; do
    if [ "$mode $1" = "faults --plant-stale-read" ]; then
        plant=("$1")
    else
        [[ $1 = --?* && -n ${option[${1#--}]:-} ]] || usage "unknown option '$1'"
        [[ ${2:-} =~ ^[1-9][0-9]{0,8}$ ]] || usage "expected a positive whole number after $1"
        option[${1#--}]=$2
        shift
    fi
done

# The script runs again as process 1 of new namespaces. When that ends, the kernel removes all processes, mounts and devices.
if [ "$$ ${KINGCOBRA_HOSTS_FOLDER:+inside}" != "1 inside" ]; then
    for tool in unshare setpriv ip tc nft wirefilter curl; do
        command -v $tool >/dev/null || quit 77 "$tool is missing. Install util-linux and iproute2, and run .ci/install nightly."
    done
    isolated=(setpriv --pdeathsig KILL unshare --net --pid --mount-proc --kill-child)
    [ $EUID = 0 ] || isolated+=(--map-root-user)
    "${isolated[@]}" ip tuntap add mode tap || quit 77 "cannot make namespaces with a TAP device. Run this as root."
    "$kingcobra" version >/dev/null # a build needs the machine's network
    work=$(mktemp -d)
    trap 'echo "hosts: the logs and histories are in $work" >&2' EXIT
    KINGCOBRA_HOSTS_FOLDER=$work "${isolated[@]}" bash "$0" "${arguments[@]}" &
    wait $!
    trap - EXIT
    rm -r "$work"
    exit
fi
cd "$KINGCOBRA_HOSTS_FOLDER"
KINGCOBRA_JAVA_OPTIONS+=" -Djava.io.tmpdir=$PWD -XX:-UsePerfData" # a killed JVM leaves files behind

await() {
    local deadline=$((SECONDS + 300)) host
    until "$@"; do
        for host in "${!pids[@]}"; do
            [ -e "/proc/${pids[host]}" ] || quit 1 "the process of host $host has ended: $(tail -n 20 "host-$host.log")"
        done
        [ $SECONDS -lt $deadline ] || quit 1 "waited 300 s for: $*"
        sleep 0.5
    done
}

address() { echo "10.77.$1.2"; }
has_wire() { ip link show far &>/dev/null; }

# This namespace is the router. Each packet enters the device "near", waits in wirefilter, and returns from "far".
# Unlike netem, wirefilter needs no support from the kernel.
connect() {
    local host device limit="root tbf rate ${option[mbit]}mbit burst $((3000 + 250 * ${option[mbit]})) latency 50ms"
    mount -t tmpfs tmpfs /run
    echo 1 >/proc/sys/net/ipv4/ip_forward
    tee /proc/sys/net/ipv4/conf/{all,default}/rp_filter <<<0 >/dev/null
    echo tap://near >near # the first address of wirefilter cannot have a colon, but may name a file
    sleep infinity | wirefilter -v ./near:tap://far -d $((${option[rtt-ms]} / 2)) &>wire.log &
    await has_wire
    for device in near far; do ip link set $device address 02:00:00:00:00:01 arp off txqueuelen 10000 up; done
    ip route add default dev near table 1
    for host in $hosts; do
        ip netns add "host$host"
        ip link add "host$host" up type veth peer name wan netns "host$host"
        ip address add "10.77.$host.1/24" dev "host$host"
        ip rule add iif "host$host" table 1
        ip -n "host$host" -batch - <<END
link set lo up
link set wan gso_max_segs 1 up
address add $(address "$host")/24 dev wan
route add 10.77.0.0/16 via 10.77.$host.1 congctl cubic
END
        tc -batch - <<<"qdisc add dev host$host $limit"
        tc -n "host$host" -batch - <<<"qdisc add dev wan $limit"
    done
    nft 'add table wan; add chain wan faults { type filter hook forward priority 0; }'
}

# drop FROM TO [CONDITION]: silently drops the packets from these hosts to those.
drop() {
    local from to
    for from in $1; do
        for to in $2; do echo "add rule wan faults iif host$from ip daddr $(address "$to") ${3:-} drop"; done
    done | nft -f -
}

separate() {
    drop "$1" "$2"
    drop "$2" "$1"
}

heal() { nft flush chain wan faults; }

start_missing() {
    local id
    for id in $replicas; do
        [ -z "${pids[id]:-}" ] || continue
        ip netns exec "host$id" "$kingcobra" replica --config group/group.yaml --id "$id" --monitor 0.0.0.0:7500 \
            --service org.kingcobra.bench.hosts.SwapRegisters &>>"host-$id.log" &
        pids[id]=$!
    done
}

crash() {
    local id
    for id; do kill -KILL "${pids[id]}"; done
    for id; do
        wait "${pids[id]}" || true
        unset "pids[id]"
    done
} 2>/dev/null

# start_clients HOST OPTION...
start_clients() {
    touch "history-$1"
    until [ -e enough ]; do sleep 1; done |
        ip netns exec "host$1" "$kingcobra" bench record --config group/group.yaml "${@:2}" >"history-$1" 2>"host-$1.log" &
    pids[$1]=$!
}

stop_clients() {
    local host
    touch enough
    for host; do wait "${pids[host]}" || quit 1 "the clients have failed: $(tail -n 20 "host-$host.log")"; done
}

get() { ip netns exec "host$1" curl --silent --fail --noproxy '*' --max-time 60 "${@:2}"; }
is_ready() { get "$1" 127.0.0.1:7500/readyz >/dev/null; }
metric() {
    get "$1" 127.0.0.1:7500/metrics | awk "/^kingcobra_$2[{ ]/ { print int(\$NF) }" | grep . || quit 1 "replica $1 does not report $2"
}
writes() { grep -c '^swap .*[0-9]$' "history-$1" || true; }
has_written() { [ "$(writes "$1")" -gt "$2" ]; }
bytes_sent() { awk "\$1 ~ /^host[$1]:/ { sum += \$2 } END { printf \"%.0f\", sum }" /proc/net/dev; }

# recover HOST...: waits until all replicas are ready, and a further write of each of these hosts is answered.
recover() {
    local host
    start_missing
    for host in $replicas; do await is_ready "$host"; done
    for host; do await has_written "$host" "$(writes "$host")"; done
}

# inflict KIND SECONDS VICTIM OTHER OTHER OTHER
inflict() {
    local a=$3 b=$4 c=$5 d=$6
    case $1 in
        isolate) separate "$a 4" "$b $c $d 5" ;;
        halves) separate "$a $b 4" "$c $d 5" ;;
        partial) separate "$a" "$b $c"; separate 4 "$b" ;;
        deaf) drop "$replicas" "$a" ;;
        mute) drop "$a" "$replicas" ;;
        loss) drop "$hosts" "$hosts" "numgen random mod 10 0" ;;
        freeze) kill -STOP "${pids[a]}" ;;
        kill) crash "$a" ;;
        lag-kill) separate "$b" "$hosts"; sleep "$2"; crash "$a"; heal ;;
        kill-all) crash 0 1 2 3 ;;
    esac
    sleep "$2"
    [ "$1" != freeze ] || kill -CONT "${pids[a]}"
    heal
}

run_faults() {
    local deck=() count=0 began healed leader card victim turn seconds written id
    for id in 4 5; do start_clients $id --writers 2 --readers 3 --pause-ms 100; done
    recover 4 5
    RANDOM=${option[seed]} began=$SECONDS
    while ((SECONDS - began < ${option[seconds]})); do
        [ ${#deck[@]} -gt 0 ] || deck=(isolate halves partial deaf mute loss freeze kill lag-kill kill-all)
        leader=$(metric 0 leader) written=$(($(writes 4) + $(writes 5)))
        card=$((RANDOM % ${#deck[@]})) turn=$((RANDOM % 3)) seconds=$((2 + RANDOM % 7))
        victim=$(((leader + 4 + count++ % 2 * (1 + RANDOM % 3)) % 4))
        printf '%4d at %4d s: %-8s victim %d, leader %d, for %d s' $count $((SECONDS - began)) "${deck[card]}" $victim "$leader" $seconds
        # shellcheck disable=SC2046 # one word a replica
        inflict "${deck[card]}" $seconds $victim $(for id in 0 1 2; do echo $(((victim + 1 + (turn + id) % 3) % 4)); done)
        healed=$SECONDS written=$(($(writes 4) + $(writes 5) - written))
        recover 4 5
        echo "; $written writes meanwhile, recovered after $((SECONDS - healed)) s"
        deck=("${deck[@]:0:card}" "${deck[@]:card+1}")
    done
    stop_clients 4 5
    "$kingcobra" bench check "${plant[@]}" history-4 history-5
    for id in $replicas; do
        [ "$(metric "$id" convictions)" = 0 ] || quit 1 "expected no convictions at replica $id"
    done
    echo "PASS $count faults with seed ${option[seed]}"
}

counters() { echo "$EPOCHREALTIME $(wc -l <history-4) $(bytes_sent 0-3) $(bytes_sent 4) $(metric 0 leader_changes_total)"; }

run_measure() {
    local before after failed
    start_clients 4 --writers "${option[writers]}" --bytes "${option[bytes]}"
    recover 4
    sleep "${option[warmup-seconds]}"
    read -ra before <<<"$(counters)"
    sleep "${option[seconds]}"
    read -ra after <<<"$(counters)"
    stop_clients 4
    [ "${#before[@]} ${#after[@]}" = "5 5" ] || quit 1 "a counter is missing"
    awk "NR > ${before[1]} && NR <= ${after[1]}"' && $6 != "?" { print ($5 - $4) / 1000 }' history-4 | sort -n >latencies
    [ -s latencies ] || quit 1 "no write was answered in ${option[seconds]} s"
    awk -v before="${before[*]}" -v after="${after[*]}" -v bytes="${option[bytes]}" '
        function grown(i) { return b[i] - a[i] }
        function percentile(p) { return ms[int((NR * p + 99) / 100)] }
        { ms[NR] = $1 }
        END {
            split(before, a); split(after, b); payload = NR * bytes
            printf "rate: %d writes, %.1f a second, %.3f Mbit/s of payload\n", NR, NR / grown(1), payload * 8e-6 / grown(1)
            printf "latency: p50 %.0f ms, p90 %.0f ms, p99 %.0f ms\n", percentile(50), percentile(90), percentile(99)
            printf "sent by the replicas: %.2f MB, %.1f times the payload\n", grown(3) / 1e6, grown(3) / payload
            printf "sent by the client: %.2f MB, %.1f times the payload\n", grown(4) / 1e6, grown(4) / payload
            printf "leaders deposed: %d\n", grown(5)
        }' latencies
    failed=$(grep -c '?$' history-4 || true)
    [ "$failed" = 0 ] || quit 1 "$failed writes were not answered"
    echo "PASS all writes were answered"
}

connect
"$kingcobra" init --open --dir group --hosts "$(for id in $replicas; do address "$id"; done | paste -sd,)" &>init.log ||
    quit 1 "$(<init.log)"
recover
for id in $replicas; do get 4 -o /dev/null -w '%{time_connect}\n' "$(address "$id"):7500/livez"; done | sort -n |
    awk 'NR == 1 { printf "measured round trip %.0f ms, ", 1000 * $1 }'
echo "${option[mbit]} Mbit/s for each host, load average $(cut -d' ' -f1 /proc/loadavg)"
"run_$mode"
