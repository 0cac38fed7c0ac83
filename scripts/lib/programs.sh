# Reads the lists in scripts/programs. One list both installs a tier's programs and admits them to its tests, so a test that calls an unlisted
# program fails on every machine. To be sourced after packages.sh.
# shellcheck shell=bash

# shellcheck disable=SC2154
conda_folder=$project/target/tools

# entries_of LIST: prints "PACKAGE PROGRAM..." for each entry of this list and of those before it.
entries_of() {
    local list
    for list in unit first second release; do
        awk '{ sub(/[#\r].*/, "") } NF' "$project/scripts/programs/$list.txt"
        [ "$list" != "$1" ] || break
    done
}

# locate_program PACKAGE PROGRAM: prints the program's path, and fails if it is not installed.
locate_program() {
    local folders=$PATH:/usr/sbin:/sbin
    case $1 in
        postgresql) folders=${FORESHARD_POSTGRES_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$folders} ;;
        rsyslog) folders=$rsyslog_folder/usr/sbin ;;
        conda-forge/*) folders+=:$conda_folder/bin ;;
    esac
    (PATH=$folders && type -P "$2")
}

# is_provided PACKAGE [PROGRAM...]: an entry without programs is a library, which only the package manager can find.
is_provided() {
    local program
    if [ "$1" = chromium ]; then
        has_browser
    elif [ $# -eq 1 ]; then
        is_installed "$1"
    else
        for program in "${@:2}"; do
            locate_program "$1" "$program" >/dev/null || return 1
        done
    fi
}

# missing_packages LIST: prints the packages that this machine lacks, one per line.
missing_packages() {
    local entry
    entries_of "$1" | while read -ra entry; do
        is_provided "${entry[@]}" || echo "${entry[0]}"
    done
}

# missing_programs LIST [PROGRAM...]: prints the list's programs that this machine lacks, or only those of the named ones. Tests can do without a browser
# and conda-forge, and unpack_rsyslog has advice of its own.
missing_programs() {
    local package programs program wanted=" ${*:2} "
    entries_of "$1" | while read -r package programs; do
        case $package in chromium | conda-forge/* | rsyslog) continue ;; esac
        for program in $programs; do
            [[ $# -eq 1 || $wanted == *[[:space:]]"$program"[[:space:]]* ]] || continue
            locate_program "$package" "$program" >/dev/null || echo "$program"
        done
    done
}

# install_programs LIST: a browser and the packages of conda-forge are not to be had on every machine, so they may still be missing afterwards.
install_programs() {
    local package from_debian="" from_conda=""
    require_jdk_or_package
    # shellcheck disable=SC2046
    has_apt || fail_if_missing $(missing_programs_to_build) $(missing_programs "$1")
    for package in $(missing_packages "$1"); do
        case $package in
            chromium) ! is_debian || from_debian+=" $package" ;;
            # Only newer releases of Debian and Ubuntu have a package for promtool alone.
            promtool) from_debian+=" $(first_available promtool prometheus)" ;;
            rsyslog) unpack_rsyslog ;;
            conda-forge/*) from_conda+=" ${package#*/}" ;;
            *) from_debian+=" $package" ;;
        esac
    done
    # shellcheck disable=SC2086
    if has_apt; then
        install_packages $from_debian
    elif [ -n "$from_debian" ]; then
        say "note: without apt-get, install yourself what Debian has in these packages:$from_debian"
    fi
    # shellcheck disable=SC2086
    install_from_conda $from_conda
}

install_from_conda() {
    local command=create
    [ $# -gt 0 ] && has_program micromamba || return 0
    [ ! -d "$conda_folder/conda-meta" ] || command=install
    say "Installing into $conda_folder: $*"
    micromamba "$command" --yes --quiet --prefix "$conda_folder" --override-channels --channel conda-forge "$@" \
        || fail "micromamba could not install: $*"
}

# install_missing_to_run PROGRAM...: apt installs the packages of all servers. Without it, only the programs that the command needs are demanded.
install_missing_to_run() {
    # shellcheck disable=SC2046
    if has_apt; then
        install_programs first
    else
        fail_if_missing $(missing_programs_to_build) $(missing_programs first "$@")
    fi
}

postgres_programs() {
    echo postgres initdb psql
    # PostgreSQL refuses to run as root.
    [ "$(id -u)" != 0 ] || echo setpriv
}

# stack_programs [ARGUMENT...]: prints the programs of a stack that is started with these arguments.
stack_programs() {
    echo etcd redis-server
    [[ " $* " != *" --detach "* ]] || echo setsid
    [[ " $* " == *" --store"[\ =]"redis "* ]] || postgres_programs
}

# admit_programs LIST FOLDER: fills the folder with links to the list's programs. It becomes the whole PATH of the tests, some of which run as another user.
admit_programs() {
    local package programs program path
    mkdir -p "$2"
    chmod a+rx "$2"
    entries_of "$1" | while read -r package programs; do
        for program in $programs; do
            if path=$(locate_program "$package" "$program"); then
                ln -sf "$path" "$2/"
            fi
        done
    done
}
