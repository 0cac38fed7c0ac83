# The example shop of the composition, with the scripts that create its tables and play its customers. Build from the root of the project.
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# Three Dockerfiles have this very stage, so that Docker runs it once.
RUN --mount=type=cache,target=/root/.m2,sharing=locked bash docker/compile

FROM eclipse-temurin:25-jre
RUN apt-get update && apt-get install -y --no-install-recommends curl postgresql-client && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 shop
COPY --from=build /src/target/dist/foreshard-shop /opt/shop
COPY --chmod=644 examples/shop/src/main/resources/schema.sql /opt/shop/
COPY --chmod=755 docker/shop-tables docker/shop-traffic /usr/local/bin/
USER 10001
CMD ["java", "-XX:MaxRAMPercentage=35", "-XX:TieredStopAtLevel=1", "-cp", "/opt/shop/*", "io.foreshard.examples.shop.ShopApplication"]
