# Builds earlier releases. To be sourced after build.sh.
# shellcheck shell=bash

# choose_release NUMBER|COMMIT: chooses what build_released builds, and sets $released to its folder.
choose_release() {
    case $1 in
        0.1 | a7bbff4) release=0.1 commit=a7bbff4 modules=migration-executor,cache-sidecar,flink-jobs ;;
        0.2 | c5d631fc) release=0.2 commit=c5d631fc modules=migration-executor,cache-sidecar,flink-jobs,command-line ;;
        0.3 | 1e61c825) release=0.3 commit=1e61c825 modules=migration-executor,cache-sidecar,flink-jobs,clients/command-line ;;
        0.4 | f496ee08) release=0.4 commit=f496ee08 modules=migration-executor,cache-sidecar,flink-jobs,clients/command-line ;;
        0.5 | 62b9b5c7) release=0.5 commit=62b9b5c7 modules=migration-executor,cache-sidecar,flink-jobs,clients/command-line ;;
        *) fail "--from $1: expected the release 0.1, 0.2, 0.3, 0.4 or 0.5" ;;
    esac
    released=$project/target/released/$commit
}

# Builds the release from the history of this repository, once.
build_released() {
    [ ! -e "$released/built" ] || return 0
    git -C "$project" cat-file -e "$commit^{commit}" 2>/dev/null \
        || fail "this needs commit $commit of the repository: git fetch --unshallow, or clone it whole"
    say "Building release $release in $released (once; takes minutes) ..."
    rm -rf "$released"
    mkdir -p "$released"
    git -C "$project" archive "$commit" . ':(exclude)*/src/test/*' | tar -x -C "$released"
    (
        project=$released
        maven -B -DskipTests -Dspotless.check.skip -Dstyle.color=never -pl "$modules" \
            -am package 2>&1 | tee "$released/build.log" | show_progress
    ) || fail "the build of release $release failed; its whole output is in $released/build.log"
    touch "$released/built"
}
