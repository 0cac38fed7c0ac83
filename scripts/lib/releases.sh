# Builds the latest release, beside which this build has to run. To be sourced after build.sh.
# shellcheck shell=bash

# Builds the release from the history of this repository, once, and sets $released to its folder.
build_released() {
    local release=0.6 commit=03757be8
    released=$project/target/released/$commit
    [ ! -e "$released/built" ] || return 0
    git -C "$project" cat-file -e "$commit^{commit}" 2>/dev/null \
        || fail "this needs commit $commit of the repository: git fetch --unshallow, or clone it whole"
    say "Building release $release in $released (once; takes minutes) ..."
    rm -rf "$released"
    mkdir -p "$released"
    git -C "$project" archive "$commit" . ':(exclude)*/src/test/*' | tar -x -C "$released"
    (
        project=$released
        maven -B -T 1C -DskipTests -Dquick -Dstyle.color=never \
            -pl migration-executor,cache-sidecar,flink-jobs,clients/command-line \
            -am package 2>&1 | tee "$released/build.log" | show_progress
    ) || fail "the build of release $release failed; its whole output is in $released/build.log"
    touch "$released/built"
}
