# Shared by all scripts: messages and the project's folder. To be sourced.
# shellcheck shell=bash

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)

say() {
    printf '%s\n' "$*" >&2
}

# The message alone says what to do.
fail() {
    say "$*"
    exit 1
}

docker_advice="With Docker, the whole system runs on any machine: docker compose up (see docs/operations/docker.md)"

# A script calls this first, because what follows may need more than the bash 3.2 of macOS.
require_linux() {
    local system
    system=$(uname -s)
    [ "$system" != Linux ] || return 0
    say "scripts/${0##*/} needs Linux, and this system is $system."
    say "$docker_advice"
    fail "'scripts/foreshard analyze' and 'scripts/foreshard whatif' need only Java."
}

# Runs a command with root's rights: as root, or by sudo.
as_root() {
    if [ "$(id -u)" = 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        sudo "$@"
    else
        fail "this needs root's rights, and sudo is not installed: run as root: $*"
    fi
}
