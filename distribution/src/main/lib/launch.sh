# Starts Java for the programs in bin. JAVA_HOME chooses the JRE (25 or later), JAVA_OPTS goes to the JVM after the flags that the
# program needs. Files in conf go before those in the jars, and the jars in extra come last, so that they replace no library of ours.
# shellcheck shell=sh

home=$(dirname "$(dirname "$(readlink -f "$0")")")
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
jars="$home/lib/*:$home/extra/*"
class_path=$home/conf:$jars
# Without these, Java warns of the libraries that load native code or use sun.misc.Unsafe.
library_access="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"

# An older Java would only complain of an unknown option. Its file "release" has the version, and asking Java itself would delay every command.
require_java() {
    program=$(command -v "$java") || {
        echo "no Java at '$java': install a JRE 25 or later, or set JAVA_HOME" >&2
        exit 1
    }
    program=$(readlink -f "$program")
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "${program%/bin/*}/release" 2>/dev/null) || version=
    [ "${version:-25}" -ge 25 ] || {
        echo "'$java' is Java $version: install a JRE 25 or later, or set JAVA_HOME" >&2
        exit 1
    }
}

launch() {
    require_java
    # A switchover points a server's name at another host, and the JVM would keep the old address for 30 seconds.
    flags="$library_access -Dsun.net.inetaddr.ttl=1 $1"
    shift
    # shellcheck disable=SC2086
    exec "$java" $flags ${JAVA_OPTS:-} -cp "$class_path" "$@"
}
