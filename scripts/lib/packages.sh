# Installs what a bare Debian or Ubuntu machine lacks, and says what. To be sourced after common.sh.
# shellcheck shell=bash

# Whether a program is on the PATH or where Debian keeps those that are not.
has_program() {
    command -v "$1" >/dev/null || [ -x "/usr/sbin/$1" ] || [ -x "/sbin/$1" ]
}

has_postgres() {
    local program
    for program in /usr/lib/postgresql/*/bin/postgres; do
        [ -x "$program" ] && return 0
    done
    has_program postgres
}

# The packages that are missing to build, one a line.
missing_to_build() {
    find_java >/dev/null || java_package
    has_program flock || echo util-linux
    has_program ps || echo procps
    # The Maven wrapper loads Maven with one of them.
    has_program mvn || has_program curl || has_program wget || echo curl
}

# The packages that are missing to run a stack, one a line.
missing_to_run() {
    has_program etcd || echo etcd-server
    has_program redis-server || echo redis-server
    { has_program redis-cli && has_program redis-benchmark; } || echo redis-tools
    has_postgres || echo postgresql
    { has_program setpriv && has_program taskset; } || echo util-linux
}

# What scripts/test --all needs beyond a stack: scripts are linted, a client suite is in JavaScript, partitions may be behind a pooler, a web server writes access logs,
# Prometheus checks the alerts, and a browser shows the console.
missing_to_test() {
    has_program shellcheck || echo shellcheck
    has_program pgbouncer || echo pgbouncer
    has_program nginx || echo nginx-light
    has_program haproxy || echo haproxy
    has_program systemd-analyze || echo systemd
    has_program kcat || echo kcat
    has_program jq || echo jq
    has_program node || echo nodejs
    has_program npm || echo npm
    missing_frameworks
    has_program promtool || promtool_package
    has_browser || ! is_debian || echo chromium
}

# Debian has neither Helm nor Kubernetes' API server. Where micromamba is installed, they come from conda-forge into target/tools. Fails if they are not to be had.
find_deployment_tools() {
    local folder=$project/target/tools
    PATH+=:$folder/bin
    has_program helm && has_program kube-apiserver && has_program kubectl && has_program actionlint && return
    has_program micromamba || return
    say "Installing into $folder: Helm, Kubernetes and actionlint"
    micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge kubernetes-helm kubernetes-server kubernetes-client actionlint \
        || fail "micromamba could not install them"
}

# Newer releases of Debian and Ubuntu have a package for promtool alone.
promtool_package() {
    [ -n "$(apt-cache pkgnames prometheus 2>/dev/null)" ] || as_root apt-get -qq update >&2
    if is_available promtool; then echo promtool; else echo prometheus; fi
}

# The tests of the console look for the same programs.
has_browser() {
    [ -x "${CHROME_BIN:-}" ] || has_program chromium || has_program google-chrome
}

# Ubuntu's package of Chromium only installs a snap, which does not run in a container.
is_debian() {
    ! grep -qi ubuntu /etc/os-release 2>/dev/null
}

# The libraries that FrameworksIT runs against the sidecar, and those of examples/forwarding and clients/middleware.
missing_frameworks() {
    local package
    for package in python3-django python3-django-redis python3-redis python3-limits ruby-actionpack ruby-activesupport ruby-redis \
        python3-flask python3-waitress python3-psycopg2 ruby-activerecord ruby-pg ruby-webrick \
        php-cli php-redis php-illuminate-cache php-illuminate-redis php-illuminate-session; do
        is_installed "$package" || echo "$package"
    done
}

is_installed() {
    dpkg-query -W -f '${Status}' "$1" 2>/dev/null | grep -q 'ok installed'
}

# The tests get a copy of rsyslog in target/rsyslog, and only its libraries are installed. The package itself would remove another logger, start at the
# next boot, and on Ubuntu be confined to the system's own configuration and logs.
unpack_rsyslog() {
    local folder=$project/target/rsyslog package
    ! "$folder/usr/sbin/rsyslogd" -v >/dev/null 2>&1 || return 0
    command -v apt-get >/dev/null || fail "please put rsyslog with its Kafka module into $folder, laid out as in Debian's packages"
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

is_available() {
    apt-cache policy "$1" 2>/dev/null | grep -q 'Candidate: [0-9]'
}

# Installs the packages named, if any; services that they bring are not started: we run our own on free ports.
install_packages() {
    [ $# -gt 0 ] || return 0
    command -v apt-get >/dev/null || fail "please install what is missing: $*"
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

install_missing_to_build() {
    # shellcheck disable=SC2046
    install_packages $(missing_to_build | sort -u)
}

install_missing_to_run() {
    # shellcheck disable=SC2046
    install_packages $(missing_to_run | sort -u)
}

install_missing_to_test() {
    # shellcheck disable=SC2046
    install_packages $(missing_to_test | sort -u)
    unpack_rsyslog
}

# After install_missing_to_run, which knows by then what there is.
install_missing_to_try() {
    # shellcheck disable=SC2046
    install_packages $(missing_to_try)
}
