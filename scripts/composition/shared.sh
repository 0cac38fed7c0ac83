# Shared by scripts/test-composition and its parts. To be sourced.
# shellcheck shell=bash disable=SC2034

# shellcheck source=lib/all.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/all.sh"

parts=$project/scripts/composition
work=$project/target/composition
packages=$work/packages
engine=$work/engine

# The stand-in for Maven finds this machine's local repository here. The address exists only in the test's network namespace.
maven_mirror=10.87.0.1:8000

refuse() {
    say "The composition was NOT tested, because this machine cannot run its containers: $*"
    exit 3
}

# In version 2, a cgroup that has processes cannot limit its children, so there the containers get podman's usual cgroups.
has_cgroups_v1() {
    [ -d /sys/fs/cgroup/memory ]
}

# image_of NAME: prints the name with the tag that the composition or a Dockerfile asks for.
image_of() {
    grep -ohE "(FROM|image:) $1:[^ ]+" "$project/docker-compose.yml" "$project"/docker/*Dockerfile | sed -n '1s/.* //p'
}

# Lists the jars with which the local stack runs Kafka, without the largest that a broker does not need.
kafka_jars() {
    tr : '\n' <"$project/dev/local-stack/target/classpath.txt" | grep -vE '/(foreshard-|flink-|frocksdb|netty-|grpc-|vertx-)[^/]*$' | grep '\.jar$'
}
