# Finds a JDK that can build and run the project: 17, else 21. To be sourced after common.sh.
# shellcheck shell=bash

# A script sets this if it starts no server. Any later JDK will do then, and nothing else is installed.
needs_only_java=no

# Prints the home of the JDK; fails if there is none.
find_java() {
    local version home
    for version in 17 21; do
        for home in "${JAVA_HOME:-}" /usr/lib/jvm/java-"$version"-openjdk-* /usr/lib/jvm/*"$version"* "$(java_on_path)"; do
            if [ -n "$home" ] && [ -x "$home/bin/javac" ] && [ "$(java_version "$home")" = "$version" ]; then
                printf '%s\n' "$home"
                return 0
            fi
        done
    done
    [ "$needs_only_java" = yes ] || return 1
    for home in "${JAVA_HOME:-}" "$(java_on_path)"; do
        version=$(java_version "$home") || version=""
        if [ -n "$home" ] && [ "${version:-0}" -ge 17 ]; then
            printf '%s\n' "$home"
            return 0
        fi
    done
    return 1
}

java_on_path() {
    local javac
    # The javac on the path of macOS is a stub, and no link.
    if [ -x /usr/libexec/java_home ] && /usr/libexec/java_home 2>/dev/null; then
        return 0
    fi
    javac=$(command -v javac) || return 0
    dirname "$(dirname "$(readlink -f "$javac")")"
}

java_version() {
    "$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p'
}

java_package() {
    if apt-cache policy openjdk-17-jdk-headless 2>/dev/null | grep -q 'Candidate: [0-9]'; then
        echo openjdk-17-jdk-headless
    elif apt-cache policy openjdk-21-jdk-headless 2>/dev/null | grep -q 'Candidate: [0-9]'; then
        echo openjdk-21-jdk-headless
    else
        echo openjdk-17-jdk-headless
    fi
}

# Sets JAVA_HOME for this shell and its children.
use_java() {
    JAVA_HOME=$(find_java) || fail "no JDK 17 or 21 found; set JAVA_HOME, or on Debian and Ubuntu run: apt-get install openjdk-17-jdk-headless"
    export JAVA_HOME
}
