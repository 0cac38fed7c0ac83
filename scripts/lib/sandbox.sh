# Packs the sandbox archive, which adds the local stack and the demo to the production archive. To be sourced after build.sh.
# Maven's assembly cannot do it, because the stack, Flink and the shop each have a class path of their own, with different versions of some libraries.
# shellcheck shell=bash

# The archive has a folder of its own, so that target/dist/*.tar.gz names one file.
# shellcheck disable=SC2154
sandbox_output=$project/target/dist/sandbox

# Packs what a build with -Prelease has left.
pack_sandbox() {
    local version name folder
    version=$(sed -n 's|^  <version>\(.*\)</version>.*|\1|p' "$project/pom.xml")
    name=foreshard-sandbox-$version
    folder=$sandbox_output/$name
    rm -rf "$sandbox_output"
    mkdir -p "$folder/sandbox/lib" "$folder/sandbox/licenses"
    cp -R "$dist/." "$folder"
    cp -R "$project/distribution/src/main/sandbox/." "$folder"
    # With these links, the manual's commands are the same as in a checkout.
    ln -s ../bin/foreshard-sandbox "$folder/scripts/stack"
    ln -s ../bin/foreshard "$folder/scripts/foreshard"
    cp "$project/dev/local-stack/src/main/resources/io/foreshard/stack/stack-log4j2.xml" "$folder/sandbox"
    chmod +x "$folder"/examples/{tutorial/access-log,forwarding/run-region,analyze/generate}
    add_class_path "$folder" dev/demo "foreshard-demo-$version.jar"
    add_class_path "$folder" examples/shop "foreshard-example-shop-$version.jar"
    add_class_path "$folder" dev/flink-runtime
    cp "$project"/{dev/demo,examples/shop}/target/third-party/*.txt "$folder/sandbox/licenses"
    cp "$project"/{dev/demo,examples/shop,dev/flink-runtime}/target/*.cdx.json "$folder/sbom"
    chmod -R u=rwX,go=rX "$folder"
    # The jars are compressed already.
    tar -c -f - --owner=0 --group=0 -C "$sandbox_output" "$name" | gzip -1 >"$folder.part"
    mv "$folder.part" "$folder.tar.gz"
    rm -rf "$folder"
}

# add_class_path FOLDER MODULE [OWN-JAR]: copies the module's jars that the folder lacks, and lists all of them in Maven's order.
add_class_path() {
    local jar jars place target=$project/$2/target
    jars=${3:+$target/$3:}$(cat "$target/classpath.txt")
    tr : '\n' <<<"$jars" | grep '\.jar$' | while IFS= read -r jar; do
        place=lib/${jar##*/}
        # bin/foreshard loads everything in lib, so nothing may be added there.
        [ -e "$1/$place" ] || place=sandbox/$place
        [ -e "$1/$place" ] || cp "$jar" "$1/$place"
        printf '%s\n' "$place"
    done >"$1/sandbox/${2##*/}.classpath"
}
