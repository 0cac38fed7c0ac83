# Reads lines such as "kafka 412.5MiB / 704MiB", and prints them with their sum.
function mebibytes(size,    unit) {
    unit = size
    sub(/^[0-9.]+/, "", unit)
    return size * 1024 ^ index("KMG", substr(unit, 1, 1)) / 1048576
}

function row(name, used, limit) {
    printf "%-22s %5.0f MiB of %5.0f\n", name, used, limit
}

{
    row($1, mebibytes($2), mebibytes($4))
    all_used += mebibytes($2)
    all_limits += mebibytes($4)
}

END {
    if (all_used == 0) {
        print "the engine reports no memory"
        exit 1
    }
    row("all", all_used, all_limits)
}
