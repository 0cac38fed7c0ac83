# Finds a JDK that can build and run the project: that of JAVA_HOME, else that on the PATH, else another installed one. To be sourced after common.sh.
# shellcheck shell=bash

# A script sets this if it starts no server. Nothing else is installed then.
# shellcheck disable=SC2034
needs_only_java=no

# Without these, Java warns of the libraries that load native code or use sun.misc.Unsafe.
# shellcheck disable=SC2034
library_access=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)

# Prints the home of the JDK; fails if there is none.
find_java() {
    local version home
    for home in "${JAVA_HOME:-}" "$(java_on_path)" /usr/lib/jvm/*; do
        [ -n "$home" ] && [ -x "$home/bin/javac" ] || continue
        version=$(java_version "$home") || version=""
        if [ "${version:-0}" -ge 25 ]; then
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

# Reads the JDK's file "release" if there is one, because starting the compiler would delay every command by a third of a second.
java_version() {
    local version
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null) || true
    [ -n "$version" ] || version=$("$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
    echo "$version"
}

# Sets JAVA_HOME for this shell and its children.
use_java() {
    JAVA_HOME=$(find_java) || fail "no JDK 25 or later found; set JAVA_HOME, or on Debian 13 and Ubuntu run: apt-get install openjdk-25-jdk-headless"
    export JAVA_HOME
}
