# Flink with the two jobs in one jar. Build from the root of the project.
FROM maven:3.9-eclipse-temurin-17 AS build
WORKDIR /src
COPY . .
# A build that scripts/package left is used, unless the sources are newer. Both Dockerfiles have the same stage, so that Docker runs it once.
RUN --mount=type=cache,target=/root/.m2,sharing=locked \
    jar=$(ls target/dist/foreshard/flink/*.jar 2>/dev/null) \
    && [ -z "$(find . \( -path '*/src/main/*' -o -name pom.xml \) -type f -newer "$jar" -print -quit)" ] \
    || mvn -B -q -T 1C -Dquick -Dmaven.test.skip -pl distribution,flink-jobs -am package

FROM flink:2.3.0-java17
COPY --from=build /src/target/dist/foreshard/flink/foreshard-flink-jobs-*-all.jar /opt/foreshard/foreshard-flink-jobs.jar
COPY docker/healthy docker/submit-jobs /usr/local/bin/
# In application mode, Flink puts the jars of this folder behind that of the jobs.
COPY docker/extra /opt/flink/usrlib
# A container with a read-only root cannot switch on a plugin at its start. Example: --build-arg FILE_SYSTEM=s3-fs-presto
ARG FILE_SYSTEM=
RUN [ -z "$FILE_SYSTEM" ] || install -D -m 644 -t "/opt/flink/plugins/$FILE_SYSTEM" /opt/flink/opt/flink-"$FILE_SYSTEM"-*.jar
# A new volume takes its owner from here.
RUN mkdir -p /opt/flink/state && chown flink:flink /opt/flink/state
