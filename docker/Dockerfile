# Executor, sidecar and command line: one image, the command chooses. Build from the root of the project.
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# Three Dockerfiles have this very stage, so that Docker runs it once.
RUN --mount=type=cache,target=/root/.m2,sharing=locked bash docker/compile

FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 foreshard
COPY --from=build /src/target/dist/foreshard /opt/foreshard
COPY --chmod=755 docker/healthy docker/with-configuration /usr/local/bin/
COPY --from=build /src/docker/extra /opt/foreshard/extra
# Kubernetes can only verify of a number that it is not root.
USER 10001
ENV PATH="/opt/foreshard/bin:$PATH"
ENTRYPOINT []
CMD ["foreshard", "--help"]
