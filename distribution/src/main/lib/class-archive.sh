# Shortens the start of the command line, most of which is loading classes, with an archive of them (class data sharing). An archive fits one JVM and
# one set of jars, so it cannot be shipped. Each user gets one in the user's own cache, and the installation may be read-only.
#
# Until there is an archive, each command records the classes that it loads. When a command that has read from etcd is run again, the archive is
# written in the background. Whatever goes wrong with it, the command starts as usual and prints nothing about it.
# To be sourced after launch.sh. The test -O is not in POSIX, but dash, BusyBox and bash have it.
# shellcheck shell=sh disable=SC2034,SC2154,SC2012,SC3067

# launch_with_class_archive COMMAND FLAGS CLASS ARGUMENT...
launch_with_class_archive() {
    name=$1
    own_flags=$2
    shift 2
    find_class_cache 2>/dev/null || launch "$own_flags" "$@"
    if has_whole_class_archive 2>/dev/null; then
        # The JVM accepts no folder ahead of the archived jars, so conf comes last, and its file for logging is named.
        class_path=$jars:$home/conf
        launch "$own_flags" "-XX:SharedArchiveFile=$cache/classes.jsa" -XX:+VerifySharedSpaces '-Xlog:cds*=off,aot*=off,class+path=off' \
            "-Dlog4j2.configurationFile=$home/conf/log4j2-cli.xml" "$@"
    fi
    list=$cache/$name.list
    if grep -qs io/foreshard/controlplane/client/Json "$list"; then
        # A shell that only redirects a function keeps copies of the caller's pipes, whose reader would wait for the archive.
        (exec </dev/null >/dev/null 2>&1 && write_class_archive) &
    elif { rm -f "$list" && touch "$list"; } 2>/dev/null; then
        launch "$own_flags" "-XX:DumpLoadedClassList=$list" "$@"
    fi
    launch "$own_flags" "$@"
}

# Sets cache to the folder for this JVM and these jars. An archive is code, so this fails unless the folder is private to the user.
find_class_cache() {
    case "${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in *-Xshare* | *Archive* | *AOT* | *agent* | *log4j*) return 1 ;; esac
    case $name in '' | *[!a-z]*) return 1 ;; esac
    caches=${XDG_CACHE_HOME:-${HOME:-}/.cache}
    # The JVM and log4j give these characters a meaning in the name of a file.
    case $home$caches in *[,:%+#?\$]*) return 1 ;; esac
    [ -f "$home/conf/log4j2-cli.xml" ] || return 1
    # After sudo, HOME may be that of another user.
    [ -O "$caches" ] || { [ -O "${HOME:-}" ] && [ -O "$(dirname "$caches")" ] && mkdir -m 700 "$caches"; } || return 1
    caches=$caches/foreshard-classes
    [ -d "$caches" ] || mkdir -m 700 "$caches"
    [ -O "$caches" ] || return 1
    case $(ls -ld "$caches") in drwx--[-S]---*) ;; *) return 1 ;; esac
    cache=$caches/$(LC_ALL=C TZ=UTC ls -nLci "$(command -v "$java")" "$home"/lib/*.jar "$home"/extra/*.jar | cksum | tr -c '0-9\n' -)
    [ "$cache" != "$caches/" ] || return 1
    [ -d "$cache" ] || { mkdir "$cache" && remove_old_class_caches; }
}

# The JVM verifies the content, but crashes if the file is cut off, as it may be after a loss of power.
has_whole_class_archive() {
    [ -f "$cache/classes.jsa" ] && [ "$(wc -c <"$cache/classes.jsa")" = "$(cat "$cache/size")" ]
}

# Keeps the three newest folders.
remove_old_class_caches() {
    ls -t "$caches" | tail -n +4 | while read -r old; do rm -rf "${caches:?}/${old:?}"; done
}

# The folder "attempt" admits one writer, and after a failure the next one a day later. No JVM sees the archive before it is complete.
write_class_archive() {
    find "$cache/attempt" -prune -mtime +0 -exec rm -rf {} +
    mkdir "$cache/attempt" || return
    # A JVM that still runs has written half a last line, and an id has a meaning only within its own list.
    for list in "$cache"/*.list; do
        sed -e '$d' -e '/ source: /d' -e 's/ id: .*//' "$list"
    done | awk '!seen[$0]++' >"$cache/attempt/classes"
    # shellcheck disable=SC2086
    nice "$java" -Xshare:dump $library_access -Xmx256m -XX:+UseSerialGC "-XX:SharedClassListFile=$cache/attempt/classes" \
        "-XX:SharedArchiveFile=$cache/attempt/classes.jsa" "-XX:ErrorFile=$cache/attempt/error.log" -cp "$jars" &&
        wc -c <"$cache/attempt/classes.jsa" >"$cache/size" &&
        mv -f "$cache/attempt/classes.jsa" "$cache/classes.jsa"
}
