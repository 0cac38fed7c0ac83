# Flink with the two jobs in one jar. Build from the root of the project.
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# Three Dockerfiles have this very stage, so that Docker runs it once.
RUN --mount=type=cache,target=/root/.m2,sharing=locked bash docker/compile

FROM flink:2.3.0-java17
# Flink has no image with Java 25, so the jobs are compiled for 17.
COPY --from=build /src/target/dist/foreshard/flink/foreshard-flink-jobs-*-all.jar /opt/foreshard/foreshard-flink-jobs.jar
COPY --chmod=755 docker/healthy docker/with-configuration docker/submit-jobs /usr/local/bin/
# In application mode, Flink puts the jars of this folder behind that of the jobs.
COPY --from=build /src/docker/extra /opt/flink/usrlib
# A container with a read-only root cannot switch on a plugin at its start. Example: --build-arg FILE_SYSTEM=s3-fs-presto
ARG FILE_SYSTEM=
RUN [ -z "$FILE_SYSTEM" ] || install -D -m 644 -t "/opt/flink/plugins/$FILE_SYSTEM" /opt/flink/opt/flink-"$FILE_SYSTEM"-*.jar
# A new volume takes its owner from here.
RUN mkdir -p /opt/flink/state && chown flink:flink /opt/flink/state
