#!/usr/bin/env bash
# Runs a group of one replica from a file of docs/deploy, for DeployedIT. The system is this machine's /usr, read-only.
#
# usage: JAVA_HOME=... deployed.sh unit|image ARCHIVE WORK_FOLDER
# Exit status: 0 passed, 77 a tool or a privilege is missing.
set -euo pipefail

deploy=$(cd "$(dirname "$0")/../../../../../docs/deploy" && pwd)
archive=$2 work=$3
# No process, mount or network device outlives a command that runs under this one.
isolated=(setpriv --pdeathsig KILL unshare --net --pid --mount-proc --kill-child
    sh -c 'mount -t tmpfs tmpfs /run && ip link set lo up && "$@"' -)
mounts=(/usr:/usr "$JAVA_HOME:/opt/java")
for folder in /etc/java*; do [ ! -d "$folder" ] || mounts+=("$folder:$folder"); done

skip() {
    echo "$1"
    exit 77
}

need() { command -v "$1" >/dev/null || skip "$1 is missing. Install it to run this test."; }

# The container's systemd manages the control groups below its own, so it gets a new one.
make_cgroups() {
    local hierarchy own
    cgroups=()
    trap remove_cgroups EXIT
    for hierarchy in : :/unified name=systemd:/systemd; do
        own=/sys/fs/cgroup${hierarchy#*:}$(sed -n "s/^[0-9]*:${hierarchy%:*}://p" /proc/self/cgroup)
        [ -e "$own/cgroup.procs" ] || continue
        mkdir "$own/kingcobra-$$" || skip "Control groups are read-only here. Run this test outside a container."
        cgroups+=("$own/kingcobra-$$")
    done
}

remove_cgroups() {
    jobs -pr | xargs -r kill -KILL
    local cgroup deadline=$((SECONDS + 60))
    for cgroup in "${cgroups[@]}"; do
        until find "$cgroup" -type d -delete || [ $SECONDS -gt $deadline ]; do sleep 1; done
    done
}

test_unit() {
    need systemd-nspawn
    need /usr/lib/systemd/systemd
    [ "$(systemctl --version | awk 'NR == 1 { print $2 }')" -ge 251 ] || skip "The unit needs systemd 251 or later."
    make_cgroups
    mkdir -p root/etc/{kingcobra,systemd/system}
    cp -L /etc/os-release root/etc
    tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
    tar -xzf "$archive" -C root/opt
    cp "$deploy/kingcobra@.service" root/etc/systemd/system
    echo JAVA_HOME=/opt/java >root/etc/kingcobra/environment
    echo "KINGCOBRA_VERIFIER_THREADS=${KINGCOBRA_VERIFIER_THREADS:-}" >>root/etc/kingcobra/environment
    cat >root/etc/systemd/system/check.service <<'END'
[Unit]
Wants=systemd-journald.service
SuccessAction=exit-force
FailureAction=exit-force
[Service]
Type=oneshot
TimeoutStartSec=600
EnvironmentFile=/etc/kingcobra/environment
ExecStart=/bin/bash -eux /check
ExecStopPost=journalctl --unit kingcobra@0
StandardOutput=append:/check.log
END
    cat >root/check <<'END'
PATH=/opt/kingcobra/bin:$PATH
property() { systemctl show --value --property "$1" kingcobra@0; }
kingcobra init --dir group --replicas 1 --hosts 127.0.0.1
cp group/{group.yaml,replica-0.p12} /etc/kingcobra
systemctl enable --now kingcobra@0
kingcobra status --wait 200
kingcobra govern permit alice
kingcobra client --timeout 200 --as authority mint 3 alice
[ "$(property UID)" -gt 0 ]
exec 3<>/dev/tcp/127.0.0.1/7500
printf 'GET /livez HTTP/1.0\r\n\r\n' >&3
head -n 1 <&3 | grep ' 200 '
kill -KILL "$(property MainPID)"
[ "$(kingcobra client --timeout 200 balance alice)" = 3 ]
[ "$(property NRestarts)" = 1 ]
systemctl stop kingcobra@0
[ "$(property Result)" = success ]
echo PASS
END
    # The tmpfs hides the units that set up a machine, such as its kernel parameters.
    local status=0
    (
        for cgroup in "${cgroups[@]}"; do echo $BASHPID >"$cgroup/cgroup.procs"; done
        exec "${isolated[@]}" systemd-nspawn --directory root --private-network --register=no --keep-unit \
            --link-journal=no --console=read-only "${mounts[@]/#/--bind-ro=}" \
            --tmpfs=/usr/lib/systemd/system/sysinit.target.wants --boot -- --unit=check.service
    ) &
    wait $! || status=$?
    cat root/check.log
    return $status
}

# A local base takes the place of Temurin, so the test needs no registry.
test_image() {
    need buildah
    mkdir context
    cp "$archive" context
    echo '{"default": [{"type": "reject"}], "transports": {"containers-storage": {"": [{"type": "insecureAcceptAnything"}]}}}' >policy.json
    printf 'FROM scratch\nCOPY root /\nENV JAVA_HOME=/opt/java PATH=/usr/bin\n' >base
    cat >check <<'END'
for cache in /var/lib /var/cache; do mount -t tmpfs tmpfs $cache; done
# buildah starts itself again without LD_LIBRARY_PATH, which the copy from .ci/install needs.
ldconfig -i -X -C /run/libraries "$(dirname "$(command -v buildah)")"/../debian/usr/lib/*-linux-gnu
mount --bind /run/libraries /etc/ld.so.cache
# By default it leaves a lock file in the machine's /etc.
export CONTAINERS_CONF=/run/containers.conf
printf '[network]\nnetwork_config_dir = "/run/networks"\n' >$CONTAINERS_CONF
buildah() { command buildah --root "$PWD/store" --runroot /run/store --storage-driver vfs "$@"; }
offline=(--signature-policy policy.json --pull=never)
buildah build "${offline[@]}" -f base -t localhost/base .
buildah build "${offline[@]}" "${@:2}" --from localhost/base -f "$1" -t localhost/kingcobra context
buildah from "${offline[@]}" --name replica localhost/kingcobra
entry=$(buildah inspect --format '{{index .OCIv1.Config.Entrypoint 0}}' replica)
buildah run "${@:2}" --env "KINGCOBRA_VERIFIER_THREADS=${KINGCOBRA_VERIFIER_THREADS:-}" --workingdir /tmp replica /bin/bash -euxc '
    [ "$(id -u)" = 10001 ]
    kingcobra init --dir group --replicas 1 --hosts 127.0.0.1
    "$0" replica --id 0 &
    trap "kill $!" EXIT
    kingcobra status --wait 200
    kingcobra govern permit alice
    kingcobra client --timeout 200 --as authority mint 3 alice
    trap - EXIT
    kill $!
    wait $!' "$entry"
echo PASS
END
    mounts=("${mounts[@]/%/:ro}")
    BUILDAH_ISOLATION=chroot TMPDIR=$work "${isolated[@]}" bash -eu check "$deploy/Containerfile" "${mounts[@]/#/--volume=}"
}

"${isolated[@]}" true || skip "Cannot make namespaces. Run this test as root on Linux, with util-linux and iproute2."
[ -L /bin ] || skip "This test needs a system that has all its programs in /usr."
cd "$work"
umask 022
mkdir -p root/{usr,etc,opt,var}
mkdir -m 1777 root/{,var/}tmp
ln -s usr/{bin,sbin,lib,lib64} root
"test_$1"
