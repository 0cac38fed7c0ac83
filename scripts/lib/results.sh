# Condenses the logs and reports of scripts/test. To be sourced after all.sh.
# shellcheck shell=bash

# Each job is one run of Maven. Its name has the form TIER/NAME, and its log is here.
# shellcheck disable=SC2154
logs=$project/target/test-logs
failed_jobs=()

# forget_results TIER
forget_results() {
    in_modules "target/surefire-reports/$1" "target/failsafe-reports/$1" | xargs -r -d '\n' rm -rf
    rm -rf "${logs:?}/$1"
    mkdir -p "$logs/$1"
}

record_failure() {
    failed_jobs+=("$1")
}

# show_news JOB: reads Maven's output and shows each test that fails, with its message, because a run that is cut short prints no summary. The first
# tier is one long job, so it also shows the modules that Maven begins.
show_news() {
    local modules=""
    [ "$1" != first/verify ] || modules='s/^\[INFO\] Building Foreshard :: (.*) [0-9][^ ]* +\[[0-9]+\/[0-9]+\]$/  \1/p'
    sed -unE -e "$modules" -e '/Time elapsed.*<<< (FAILURE|ERROR)!$/ {
        s/^\[ERROR\] (io\.foreshard\.([a-z]+\.)*)?([^ ].*) -- Time elapsed.*/failed: \3/p
        n
        /: $/ N
        s/\n//
        s/^(.{0,300}).*/  \1/p
    }' >&2
}

# reports NAME...: lists the reports of these jobs or tiers.
reports() {
    in_modules "${@/#/target/surefire-reports/}" "${@/#/target/failsafe-reports/}" | xargs -r -d '\n' -I{} find {} -name 'TEST-*.xml'
}

# Reads names of reports and prints, for each: module, class, tests, failures with errors, skipped tests, seconds.
read_reports() {
    local report name
    while IFS= read -r report; do
        name=${report#"$project/"}
        awk -v module="${name%%/target/*}" '
            function attribute(key) { return match($0, " " key "=\"[^\"]*") ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : "" }
            /^<testsuite / { class = attribute("name"); sub(/.*\./, "", class); gsub(/ /, "_", class); seconds = attribute("time") }
            /^  <testcase / { tests++ }
            /^    <(failure|error)[ >\/]/ { failed++ }
            /^    <skipped[ >\/]/ { skipped++ }
            END { print module, class, tests + 0, failed + 0, skipped + 0, seconds + 0 }' "$report"
    done
}

# skips_tests JOB
skips_tests() {
    reports "$1" | read_reports | awk '$5 > 0 { found = 1 } END { exit !found }'
}

# Prints a line for each module in which this job ran tests.
show_modules() {
    reports "$1" | read_reports | awk '
        { tests[$1] += $3; failed[$1] += $4; seconds[$1] += $6 }
        END {
            for (module in tests) {
                printf "%-28s %5d tests %5d s%s\n", module, tests[module], seconds[module], failed[module] ? "  " failed[module] " FAILED" : ""
            }
        }' | sort >&2
}

# Prints the errors of a job, without Maven's general advice and without the lines that its summaries repeat.
show_errors() {
    printf '\nFAILED: %s; the whole output is in %s\n' "$1" "$logs/$1.log"
    # Maven reports a wrong option before it has set up its logging, and then lists all options.
    grep -q '^\[[A-Z]*\] ' "$logs/$1.log" || awk '/^usage:/ { exit } NF && shown++ < 10 { print "  " $0 }' "$logs/$1.log"
    awk '
        # In the summary of the failures, only the first line of a message has a level.
        /^\[[A-Z]+\] / { further = /^\[ERROR\]   [^ ]/ ? 12 : 0 }
        !/^\[[A-Z]+\] / && NF && further-- > 0 && shown < 40 { print "    " substr($0, 1, 300) }
        !/^\[ERROR\] +[^ ]|^\[WARNING\] .*\.java:/ { next }
        /Time elapsed|\[Help [0-9]|Re-run Maven|full stack trace|For more information|After correcting|mvn <args>|dump files|Command was|\tat / { next }
        !seen[$0]++ && shown++ < 40 { print "  " substr($0, 1, 300) }' "$logs/$1.log"
}

# keep_times TIER: writes the seconds of each class beside the logs, the slowest first.
keep_times() {
    reports "$1" | read_reports | sort -k6,6rn | awk '{ printf "%.1f\t%s\t%s\n", $6, $1, $2 }' >"$logs/$1/times.tsv"
}

# Reads names of reports and prints each test as /PACKAGE/CLASS#METHOD. A test of a nested class counts for the outer one.
list_tests() {
    xargs -r -d '\n' awk '
        FNR == 1 { class = FILENAME; sub(/.*\/TEST-/, "", class); sub(/(\$.*)?\.xml$/, "", class); gsub(/\./, "/", class) }
        /^  <testcase name="/ { method = $0; sub(/^  <testcase name="/, "", method); sub(/[("[{].*/, "", method); print "/" class "#" method }'
}

# has_run NAME TESTS: whether the class in this name, and each of its methods, matches one of the tests that list_tests has printed.
has_run() {
    local class=${1%%#*} methods='*' method test
    [[ $1 != *#* ]] || methods=${1#*#}
    class=${class%.java}
    class=${class%%\$*}
    class=${class#\*\*/}
    class=${class//.//}
    IFS=+ read -ra methods <<<"$methods"
    for method in "${methods[@]}"; do
        while IFS= read -r test; do
            # shellcheck disable=SC2053
            [[ $test != */${class:-*}#${method%%\[*} ]] || continue 2
        done <<<"$2"
        return 1
    done
}

# require_named_tests ARGUMENT TIER...: if this argument for Maven names tests, each name must match one that has run. Maven cannot check that, because it
# also visits modules that lack them.
require_named_tests() {
    local plugin names name tests
    case $1 in
        -Dtest=*) plugin=surefire ;;
        -Dit.test=*) plugin=failsafe ;;
        *) return 0 ;;
    esac
    [ ${#failed_jobs[@]} -eq 0 ] || return 0
    tests=$(reports "${@:2}" | sed -n "\|/$plugin-reports/|p" | list_tests)
    IFS=', ' read -ra names <<<"${1#*=}"
    for name in "${names[@]}"; do
        # An exclusion needs no match, and a regular expression is left to Maven.
        [[ -z $tests || $name != [%!]* ]] || continue
        has_run "$name" "$tests" || fail "${1%%=*}=$name names no test of these tiers: ${*:2}; check the name and the modules, or add --release"
    done
}

# finish TIER...: prints the slowest classes, the failures and the totals, and ends the script.
finish() {
    local results job skipping
    results=$(reports "$@" | read_reports)
    [ -z "$results" ] || sort -k6,6rn <<<"$results" | awk 'NR == 1 { print "\nThe slowest test classes:" } NR <= 10 { printf "%6d s  %s\n", $6, $2 }'
    for job in "${failed_jobs[@]}"; do
        show_errors "$job"
    done
    awk -v seconds="$SECONDS" '
        { tests += $3; failed += $4; skipped += $5 }
        END { printf "\n%d tests, %d failed, %d skipped, in %d min %d s\n", tests, failed, skipped, seconds / 60, seconds % 60 }' <<<"$results"
    skipping=$(awk '$5 > 0 { printf " %s", $2 }' <<<"$results")
    [ -z "$skipping" ] || say "FAILED: these classes have skipped tests, which counts as a failure:$skipping"
    [ ${#failed_jobs[@]} -eq 0 ] || fail "FAILED: ${failed_jobs[*]}"
    [ -z "$skipping" ] || exit 1
    echo "Everything passed."
    exit 0
}
