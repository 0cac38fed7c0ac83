package io.foreshard.repository;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The Java API, as docs/reference/compatibility.md describes it. Everything that is not listed here is internal. */
final class DeclaredApi {

    /** Every public type of these packages is API. */
    static final List<String> PACKAGES = List.of(
            "io.foreshard.jdbc",
            "io.foreshard.spring",
            "io.foreshard.schemas",
            "io.foreshard.schemas.codec",
            "io.foreshard.schemas.topics",
            "io.foreshard.core.anomaly.series",
            "io.foreshard.core.forecast.series",
            "io.foreshard.executor.cli");

    /** These types are API although the rest of their package is internal. */
    static final List<String> TYPES = List.of(
            "io.foreshard.core.forecast.PredictiveDistribution",
            "io.foreshard.core.forecast.arima.ArimaForecast",
            "io.foreshard.core.forecast.arima.ArimaModel",
            "io.foreshard.core.forecast.arima.ArimaOrder",
            "io.foreshard.core.forecast.arima.ArimaRegression");

    /** Of these classes, only the name and the method {@code main} are API. */
    static final List<String> MAIN_CLASSES = List.of(
            "io.foreshard.cli.Foreshard",
            "io.foreshard.executor.MigrationExecutor",
            "io.foreshard.flink.AccessPatternAnalyzer",
            "io.foreshard.flink.MigrationPlanner",
            "io.foreshard.sidecar.CacheSidecar");

    private DeclaredApi() {}

    /** Returns all types of the API that a program in another package can see, nested types included. */
    static List<Class<?>> types() {
        return Stream.concat(PACKAGES.stream().flatMap(DeclaredApi::topLevelTypes), TYPES.stream())
                .map(DeclaredApi::load)
                .flatMap(DeclaredApi::withNestedTypes)
                .toList();
    }

    static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    static Class<?> load(String name) {
        try {
            return Class.forName(name, false, DeclaredApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(name + " is API and must not be removed; see docs/reference/compatibility.md", e);
        }
    }

    /** Reads compiled classes instead of sources, because the records of the topics are generated. */
    private static Stream<String> topLevelTypes(String packageName) {
        Path folder = Path.of("target/classes", packageName.replace('.', '/'));
        return Repository.filesOfModules(folder.toString())
                .filter(file -> file.endsWith(folder.resolve(file.getFileName())))
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("\\w+\\.class"))
                .map(name -> packageName + "." + name.replace(".class", ""));
    }

    private static Stream<Class<?>> withNestedTypes(Class<?> type) {
        return isVisible(type.getModifiers())
                ? Stream.concat(
                        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(DeclaredApi::withNestedTypes))
                : Stream.empty();
    }
}
