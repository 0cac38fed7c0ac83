# The example shop of the composition, with the scripts that create its tables and play its customers. Build from the root of the project.
FROM maven:3.9-eclipse-temurin-17 AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2,sharing=locked \
    mvn -B -q -T 1C -Dquick -Dmaven.test.skip -pl examples/shop -am package \
    && mkdir -p target/dist/foreshard-shop \
    && tr : '\n' <examples/shop/target/classpath.txt | xargs cp -t target/dist/foreshard-shop examples/shop/target/*.jar

FROM eclipse-temurin:17-jre
RUN apt-get update && apt-get install -y --no-install-recommends curl postgresql-client && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 shop
COPY --from=build /src/target/dist/foreshard-shop /opt/shop
COPY examples/shop/src/main/resources/schema.sql /opt/shop/
COPY docker/shop-tables docker/shop-traffic /usr/local/bin/
USER 10001
CMD ["java", "-Xmx256m", "-cp", "/opt/shop/*", "io.foreshard.examples.shop.ShopApplication"]
