# Makes the JVMs of scripts/test cheaper. The tests start over a hundred of them, and each spends much of its short life loading the same classes.
# To be sourced after results.sh.
# shellcheck shell=bash

# shellcheck disable=SC2154
class_lists=$project/target/loaded-classes

# tune_child_jvms TIER FOLDER: writes the files that JavaProgram reads. The first tier's stack records which classes its JVMs load, and the JVMs of
# later tiers map these from an archive (class data sharing). Without such records they start as usual.
tune_child_jvms() {
    mkdir -p "$2"
    : >"$2/options"
    : >"$2/jars"
    if [ "$1" = first ]; then
        rm -rf "$class_lists"
        mkdir -p "$class_lists"
        echo "\"-XX:DumpLoadedClassList=$class_lists/%p.txt\"" >>"$2/options"
    elif compgen -G "$class_lists/*.txt" >/dev/null; then
        archive_classes "$2" >"$logs/$1/class-archive.log" 2>&1 || say "note: the tests run without shared classes; see $logs/$1/class-archive.log"
    fi
    export FORESHARD_TEST_JVM=$2
}

archive_classes() {
    local jars
    jars=$(tr : '\n' <"$project/dev/local-stack/target/classpath.txt" | grep '\.jar$')
    # A killed JVM leaves half a last line, and an id has a meaning only within its own list. Flink starts too seldom to be worth archiving.
    sed --separate -e '$d' -e '/ source: /d' -e '/org.apache.flink/d' -e 's/ id: .*//' "$class_lists"/*.txt | awk '!seen[$0]++' >"$1/classes.txt"
    "$JAVA_HOME/bin/java" "${library_access[@]}" -Xshare:dump -XX:+UseSerialGC -Xmx1g "-XX:SharedClassListFile=$1/classes.txt" "-XX:SharedArchiveFile=$1/classes.jsa" \
        -cp "$(paste -sd: <<<"$jars")" || return
    echo "$jars" >"$1/jars"
    echo "\"-XX:SharedArchiveFile=$1/classes.jsa\"" >>"$1/options"
    # A JVM that opens modules of the JDK still uses the archive, and would call that an error.
    echo "-Xlog:cds*=off,aot*=off" >>"$1/options"
}
