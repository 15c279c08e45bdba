# shellcheck shell=sh disable=SC2086 # the options are words
# Starts short commands and servers from a class-data archive: docs/how-to/deploy.md. Both scripts named kingcobra read this file.
# They set $java, $class_path (only jars, without a wildcard) and $class_data, a folder inside the installation.
# The archive is code. There, nobody can replace it who could not also replace the jars.

# These commands end before optimized code would pay. An archive fits only one size of pointers, whatever the memory.
short_options="-XX:TieredStopAtLevel=1 -XX:+UseCompressedOops -Dio.netty.jfr.enabled=false"
# Java refuses to start with two collectors, so the user's choice wins.
case " ${KINGCOBRA_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} " in
    *" -XX:+Use"*"GC "*) ;;
    *) short_options="$short_options -XX:+UseSerialGC" ;;
esac
# Compiling a method costs more than interpreting it a few hundred times.
short_options="$short_options -XX:Tier3InvocationThreshold=1500 -XX:Tier3MinInvocationThreshold=500"
short_options="$short_options -XX:Tier3CompileThreshold=5000 -XX:Tier3BackEdgeThreshold=20000"
# A server keeps the default thresholds, because higher ones slow its first minute under load.
server_options=-Dio.netty.jfr.enabled=false
# The lines of a class list that go into the archive: all classes, and the lambdas of the packages that have most.
# After a change, run ArchiveIT: Java cannot archive every list.
archived='^([^@]|@lambda-form-invoker|@lambda-proxy (java|jdk|sun|com/google|org/snakeyaml|ch/qos|io/(micrometer|prometheus)|org/kingcobra/(bft|mac|court|market|fusion))/)'

# Java archives no class of a signed jar on the class path, so Bouncy Castle goes to the boot class path.
# The optional native libraries take longer to unpack than they save in a short command.
divide_jars() {
    boot_jars='' other_jars='' native_jars=''
    set -f
    IFS=:
    for jar in $class_path; do
        case ${jar##*/} in
            *AmazonCorrettoCryptoProvider-* | *netty-tcnative-*) native_jars=$native_jars:$jar ;;
            *bcprov-* | *bcpkix-* | *bcutil-*) boot_jars=${boot_jars:+$boot_jars:}$jar ;;
            *) other_jars=${other_jars:+$other_jars:}$jar ;;
        esac
    done
    # All releases may have the same time of modification, and a container image keeps no other time. So the contents count too.
    set -- $boot_jars $other_jars
    jars_key=$({ stat -L -c %Y "$@" || stat -L -f %m "$@"; cksum "$@"; } </dev/null 2>/dev/null | cksum) || jars_key=0
    jars_key=${jars_key%% *}
    unset IFS
    set +f
}

# Whether the path belongs to the owner of the installation, is no link, and cannot be written by others.
is_protected() {
    [ -n "$(find "$1" -prune -user "$owner" ! -type l ! -perm -020 ! -perm -002 2>/dev/null)" ]
}

archiving_java() {
    "$java" --enable-native-access=ALL-UNNAMED $short_options "-Xbootclasspath/a:$boot_jars" -cp "$other_jars" "$@"
}

# The rehearsal lists the classes. It also shows that this Java accepts Bouncy Castle on the boot class path.
# Only a whole archive that Java accepts gets the final name.
dump_classes() (
    unset KINGCOBRA_CONFIG KINGCOBRA_KEY_PASSWORD
    sh -c 'echo $PPID' >"$work/pid" # In a subshell, $$ is the id of its parent.
    set -- archiving_java "-XX:ErrorFile=$work/error"
    "$@" "-XX:DumpLoadedClassList=$work/loaded" org.kingcobra.server.ClassDataTrainingRun "$work/group" &&
        grep -E "$archived" "$work/loaded" >"$work/classes" &&
        "$@" -Xshare:dump "-XX:SharedClassListFile=$work/classes" "-XX:SharedArchiveFile=$work/archive" &&
        "$@" -Xshare:on "-XX:SharedArchiveFile=$work/archive" -version &&
        chmod 444 "$work/archive" && sync "$work/archive" && mv -f "$work/archive" "$archive"
)

# A check costs a start of Java, so it runs once a day. The archive's date is that of its last check.
remove_if_damaged() {
    [ -n "$(find "$archive" -mmin +1440)" ] && is_protected "$class_data" && is_protected "$archive" || return 0
    touch -c "$archive" || return 0
    archiving_java -Xshare:on -XX:+VerifySharedSpaces "-XX:SharedArchiveFile=$archive" -version || rm -f "$archive" || :
}

# The folder $work is the lock, for which nobody waits. After a failure it stays, and delays the next attempt by a day.
# Until then it holds the id of the process that fills it, so the lock of a killed process is taken over.
make_archive() {
    work=$archive.work
    mkdir -m 755 "$class_data" 2>/dev/null || :
    is_protected "$class_data" || return 0
    find "$class_data" -mindepth 1 -maxdepth 1 \( ! -name "$jars_key-*" -o -mmin +1440 \) \
        -exec rm -rf {} + 2>/dev/null || :
    [ ! -s "$work/pid" ] || kill -0 "$(cat "$work/pid")" 2>/dev/null || rm -rf "$work" 2>/dev/null || :
    mkdir -m 700 "$work" 2>/dev/null || return 0
    echo "kingcobra: preparing faster starts, once; about 20 seconds (KINGCOBRA_CLASS_DATA=off skips it)" >&2
    if dump_classes </dev/null >"$work/log" 2>&1; then
        rm -rf "$work"
    else
        rm -rf "$work/archive" "$work/group" "$work/pid"
        echo "kingcobra: no class-data archive could be made, so commands start more slowly; log: $work/log" >&2
    fi
}

# Replaces this shell with Java. The arguments are the name of the command, and all arguments of Java but the class path.
exec_with_class_data() {
    name=$1
    shift
    divide_jars
    java_key=$("$java" -Xinternalversion </dev/null 2>/dev/null | cksum) || java_key=0
    archive=$class_data/$jars_key-${java_key%% *}.jsa
    owner=$(stat -c %u "${class_data%/*}" 2>/dev/null || stat -f %u "${class_data%/*}") || owner=0
    if [ "$name" = client ] && [ "${KINGCOBRA_CLASS_DATA:-}" != off ] && [ "$(id -u)" = "$owner" ]; then
        remove_if_damaged </dev/null >/dev/null 2>&1
        [ -e "$archive" ] || make_archive
    fi
    # A server never waits for a new archive. It keeps its native libraries: an archive still fits a class path with more jars at its end.
    case $name in
        replica | gateway) options=$server_options other_jars=$other_jars$native_jars logging='' ;;
        *) options=$short_options logging="-Xlog:disable -Xlog:all=warning:stderr" ;;
    esac
    if [ "${KINGCOBRA_CLASS_DATA:-}" != off ] && is_protected "$class_data" && is_protected "$archive"; then
        # Java does without an archive that is damaged or does not fit. Its warning must not reach a short command's output.
        exec "$java" $options "-XX:SharedArchiveFile=$archive" -XX:+VerifySharedSpaces \
            $logging "-Xbootclasspath/a:$boot_jars" -cp "$other_jars" "$@"
    fi
    exec "$java" $options -cp "$other_jars${boot_jars:+:$boot_jars}" "$@"
}
