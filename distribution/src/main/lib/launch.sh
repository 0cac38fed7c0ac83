# Starts Java for the programs in bin. JAVA_HOME chooses the JRE (17 or later), JAVA_OPTS goes to the JVM after the flags that the
# program needs. Files in conf go before those in the jars, and the jars in extra come last, so that they replace no library of ours.
# shellcheck shell=sh

home=$(dirname "$(dirname "$(readlink -f "$0")")")
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
jars="$home/lib/*:$home/extra/*"
class_path=$home/conf:$jars

launch() {
    command -v "$java" >/dev/null || {
        echo "no Java at '$java': install a JRE 17 or later, or set JAVA_HOME" >&2
        exit 1
    }
    # A switchover points a server's name at another host, and the JVM would keep the old address for 30 seconds.
    flags="-Dsun.net.inetaddr.ttl=1 $1"
    shift
    # shellcheck disable=SC2086
    exec "$java" $flags ${JAVA_OPTS:-} -cp "$class_path" "$@"
}
