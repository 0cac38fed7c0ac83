# Executor, sidecar and command line: one image, the command chooses. Build from the root of the project.
FROM maven:3.9-eclipse-temurin-17 AS build
WORKDIR /src
COPY . .
# A build that scripts/package left is used, unless the sources are newer. Both Dockerfiles have the same stage, so that Docker runs it once.
RUN --mount=type=cache,target=/root/.m2,sharing=locked \
    jar=$(ls target/dist/foreshard/flink/*.jar 2>/dev/null) \
    && [ -z "$(find . \( -path '*/src/main/*' -o -name pom.xml \) -type f -newer "$jar" -print -quit)" ] \
    || mvn -B -q -T 1C -Dquick -Dmaven.test.skip -pl distribution,flink-jobs -am package

FROM eclipse-temurin:17-jre
RUN useradd --system --uid 10001 foreshard
COPY --from=build /src/target/dist/foreshard /opt/foreshard
COPY docker/healthy /usr/local/bin/
COPY docker/entrypoint /opt/foreshard/lib/
COPY docker/extra /opt/foreshard/extra
# Kubernetes can only verify of a number that it is not root.
USER 10001
ENV PATH="/opt/foreshard/bin:$PATH"
ENTRYPOINT ["/opt/foreshard/lib/entrypoint"]
CMD ["foreshard", "--help"]
