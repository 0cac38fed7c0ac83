# Installs what a bare Debian or Ubuntu machine lacks, and says what. To be sourced after common.sh.
# shellcheck shell=bash

# shellcheck disable=SC2154
rsyslog_folder=$project/target/rsyslog
jdk_package=openjdk-25-jdk-headless

# Whether a program is on the PATH or where Debian keeps those that are not.
has_program() {
    command -v "$1" >/dev/null || [ -x "/usr/sbin/$1" ] || [ -x "/sbin/$1" ]
}

has_apt() {
    command -v apt-get >/dev/null
}

# fail_if_missing [PROGRAM...]: other systems have other names for their packages, so without apt the user gets the names of the programs.
fail_if_missing() {
    [ $# -gt 0 ] || return 0
    say "scripts/${0##*/} needs these programs, and cannot install them without apt-get: $*"
    [[ " $* " != *" javac "* ]] || say "javac must be of a JDK 25 or later, on the PATH or in JAVA_HOME."
    [[ " $* " != *" initdb "* ]] || say "If PostgreSQL is installed outside the PATH, name its folder of programs in FORESHARD_POSTGRES_BIN."
    [ "$needs_only_java" = yes ] || say "$docker_advice"
    exit 1
}

# The Maven wrapper loads Maven with curl or wget.
can_get_maven() {
    has_program mvn || has_program curl || has_program wget
}

missing_programs_to_build() {
    find_java >/dev/null || echo javac
    can_get_maven || echo curl
}

# The packages that are missing to build, one a line.
missing_to_build() {
    find_java >/dev/null || echo $jdk_package
    has_program flock || echo util-linux
    has_program ps || echo procps
    can_get_maven || echo curl
}

# first_available PACKAGE...: prints the first of these that this release of Debian or Ubuntu offers, or else the last.
first_available() {
    local package
    # A new container has no lists of packages yet.
    if has_apt && ! is_available "$@"; then
        as_root apt-get -qq update >&2
    fi
    for package in "$@"; do
        ! is_available "$package" || break
    done
    echo "$package"
}

# The tests of the console look for the same programs.
has_browser() {
    [ -x "${CHROME_BIN:-}" ] || has_program chromium || has_program google-chrome
}

# Ubuntu's package of Chromium only installs a snap, which does not run in a container.
is_debian() {
    ! grep -qi ubuntu /etc/os-release 2>/dev/null
}

is_installed() {
    dpkg-query -W -f '${Status}' "$1" 2>/dev/null | grep -q 'ok installed'
}

# The tests get a copy of rsyslog in target/rsyslog, and only its libraries are installed. The package itself would remove another logger, start at the
# next boot, and on Ubuntu be confined to the system's own configuration and logs.
unpack_rsyslog() {
    local folder=$rsyslog_folder package
    has_apt || fail "please put rsyslog with its Kafka module into $folder, laid out as in Debian's packages"
    say "Unpacking into $folder: rsyslog rsyslog-kafka"
    rm -rf "$folder" "$folder.new"
    mkdir -p "$folder.new"
    download_rsyslog "$folder.new" 2>/dev/null || {
        as_root apt-get -qq update
        download_rsyslog "$folder.new" || fail "apt-get could not download: rsyslog rsyslog-kafka"
    }
    # shellcheck disable=SC2046
    install_packages $(missing_libraries_of rsyslog rsyslog-kafka | sort -u)
    for package in "$folder.new"/*.deb; do
        dpkg-deb --extract "$package" "$folder.new"
        rm "$package"
    done
    mv "$folder.new" "$folder"
}

download_rsyslog() {
    (cd "$1" && apt-get -qq download rsyslog rsyslog-kafka)
}

# The names of libraries differ from release to release.
missing_libraries_of() {
    local library
    for library in $(LC_ALL=C apt-cache depends --important "$@" | sed -n 's/^ *Depends: \(lib\)/\1/p'); do
        is_installed "$library" || echo "$library"
    done
}

# What the README and the tutorial need beyond a stack, where there is such a package.
missing_to_try() {
    has_program kcat || ! is_available kcat || echo kcat
    has_program jq || ! is_available jq || echo jq
}

# Returns whether apt offers any of these packages.
is_available() {
    [[ $(LC_ALL=C apt-cache policy "$@" 2>/dev/null) =~ Candidate:\ [0-9] ]]
}

# Installs the packages named, if any; services that they bring are not started: we run our own on free ports.
install_packages() {
    [ $# -gt 0 ] || return 0
    has_apt || fail_if_missing "$@"
    say "Installing with apt-get: $*"
    refresh_lists_for "$@"
    without_services apt_install "$@" || {
        as_root apt-get -qq update
        without_services apt_install "$@" || fail "apt-get could not install: $*"
    }
}

refresh_lists_for() {
    local package
    for package in "$@"; do
        if ! is_available "$package"; then
            as_root apt-get -qq update
            return
        fi
    done
}

apt_install() {
    as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install "$@" >/dev/null
}

# policy-rc.d is how Debian lets an administrator keep packages from starting their services.
without_services() {
    local policy=/usr/sbin/policy-rc.d status=0
    if [ -e "$policy" ]; then
        "$@"
        return
    fi
    printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null
    as_root chmod 755 "$policy"
    "$@" || status=$?
    as_root rm -f "$policy"
    return "$status"
}

# Debian 12 has no package of this JDK.
require_jdk_or_package() {
    ! find_java >/dev/null && has_apt || return 0
    refresh_lists_for $jdk_package
    is_available $jdk_package || fail "Foreshard needs a JDK 25 or later, and this system has no package $jdk_package." \
        "Install another build of it, such as Eclipse Temurin, and put it on the PATH or into JAVA_HOME."
}

# The packages of Debian and Ubuntu are older.
require_node() {
    [[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge 26 ] \
        || fail "scripts/${0##*/} needs Node.js 26 or later on the PATH, with its npm"
}

install_missing_to_build() {
    require_jdk_or_package
    # shellcheck disable=SC2046
    if has_apt; then
        install_packages $(missing_to_build | sort -u)
    else
        fail_if_missing $(missing_programs_to_build)
    fi
}

# After install_missing_to_run, which knows by then what there is.
install_missing_to_try() {
    # shellcheck disable=SC2046
    install_packages $(missing_to_try)
}
