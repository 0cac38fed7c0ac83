# Builds what a script needs if there is no build yet. To be sourced after common.sh, java.sh and packages.sh.
# shellcheck shell=bash

# The unpacked archive, from which other scripts start the programs.
# shellcheck disable=SC2034
dist=$project/target/dist/foreshard

# A module has this file once a build of it has ended well.
stamp=target/built

# These arguments make Maven build all that a release holds. It deploys only into target/repository.
release_goal=(-Prelease deploy)

# The programs through which Maven is started. Before version 4.4, bash takes an empty array for an unset one.
maven_prefix=()

# Maven by the wrapper; an installed one of at least 3.10 saves the download.
maven() {
    local version
    version=$(mvn --version 2>/dev/null | sed -n "s/.*Apache Maven \([0-9]*\)\.\([0-9]*\).*/\1 \2/p") || version=""
    set -- "$@" -f "$project/pom.xml"
    if [ -n "$version" ] && { [ "${version% *}" -gt 3 ] || [ "${version#* }" -ge 10 ]; }; then
        ${maven_prefix[@]+"${maven_prefix[@]}"} mvn "$@"
    else
        ${maven_prefix[@]+"${maven_prefix[@]}"} "$project/mvnw" "$@"
    fi
}

# Lists the folders of all modules.
modules() {
    sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$project/pom.xml"
}

# Lists these files or folders of every module, as far as they exist.
in_modules() {
    local module name
    for module in $(modules); do
        for name in "$@"; do
            [ ! -e "$project/$module/$name" ] || printf '%s\n' "$project/$module/$name"
        done
    done
}

# Records that these modules, or all, are built.
mark_built() {
    local module
    # shellcheck disable=SC2046
    [ $# -gt 0 ] || set -- $(modules)
    for module in "$@"; do
        mkdir -p "$project/$module/target"
        touch "$project/$module/$stamp"
    done
}

# build MODULE...: finds Java, and builds the modules unless they are built. A build that is older than the sources is used, with a note.
build() {
    local module
    for module in "$@"; do
        if [ ! -e "$project/$module/$stamp" ]; then
            if [ "$needs_only_java" = no ] || ! find_java >/dev/null; then
                install_missing_to_build
            fi
            use_java
            package "$@"
            return
        fi
    done
    use_java
    if [ -n "$(find "$project" \( -name target -o -path "$project/run" -o -name .git \) -prune -o \
        \( -path '*/src/main/*' -o -name pom.xml \) -type f -newer "$project/$1/$stamp" -print -quit)" ]; then
        say "note: the sources are newer than the build; scripts/package builds them"
    fi
}

# package [MODULE...]: builds these modules with those that they need, or a whole release; without tests, one build at a time.
package() {
    local goal=("${release_goal[@]}")
    [ $# -eq 0 ] || goal=(-pl "$(IFS=,; echo "$*")" -am package)
    mkdir -p "$project/target"
    (
        ! has_program flock || flock 9
        say "Building Foreshard (the first time takes a few minutes) ..."
        maven -B -T 1C -Dmaven.test.skip -Dstyle.color=never "${goal[@]}" 2>&1 9>&- \
            | tee "$project/target/build.log" | show_progress \
            || fail "the build failed; its whole output is in $project/target/build.log"
        mark_built "$@"
        [ $# -gt 0 ] || pack_release
    ) 9>"$project/target/build.lock"
}

# Adds the sandbox archive to what the release goal has left, and writes a checksum beside each archive.
pack_release() {
    local archive
    pack_sandbox
    for archive in "$project"/target/dist/{.,sandbox}/*.tar.gz; do
        (cd "${archive%/*}" && sha256_of "${archive##*/}" >"$archive.sha256")
    done
}

# macOS has no sha256sum.
sha256_of() {
    if has_program sha256sum; then sha256sum "$1"; else shasum -a 256 "$1"; fi
}

# Reads Maven's output and shows its modules, its first errors, and that it still downloads.
show_progress() {
    local line started=0 downloaded=0 errors=0
    while IFS= read -r line; do
        if [[ $line =~ Building\ Foreshard\ ::\ (.*)\ [0-9][^\ ]*\ +\[[0-9]+/([0-9]+)\] ]]; then
            started=$((started + 1))
            say "  $started of $((BASH_REMATCH[2] - 1)): ${BASH_REMATCH[1]}"
        elif [[ $line == *"Downloaded from "* ]]; then
            downloaded=$((downloaded + 1))
            ((downloaded % 100)) || say "  $downloaded files downloaded"
        elif [[ $line == *"[ERROR]"* ]] && ((errors < 20)); then
            errors=$((errors + 1))
            say "$line"
        fi
    done
}

# Prints the class path of a module.
class_path() {
    printf '%s:%s\n' "$project/$1/target/classes" "$(cat "$project/$1/target/classpath.txt")"
}

# replay CLASS ARGUMENT...: runs a command that replays a log. It needs only a small part of the build, and nothing that is specific to Linux.
replay() {
    needs_only_java=yes
    build libs/whatif
    # shellcheck disable=SC2086
    exec "$JAVA_HOME/bin/java" "${library_access[@]}" -XX:+UseSerialGC -Xms128m -Xmn64m -XX:MaxRAMPercentage=50 -XX:FreqInlineSize=75 -XX:InlineSmallCode=700 ${JAVA_OPTS:-} -cp "$(class_path libs/whatif)" "$@"
}
