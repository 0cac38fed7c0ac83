package io.foreshard.jdbc;

import java.lang.reflect.Proxy;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Creates the objects that stand in for the driver's connections, statements and results. */
final class Proxies {

    private Proxies() {}

    /** Answers the calls of one proxy. */
    @FunctionalInterface
    interface Handler {
        @Nullable
        Object handle(Call call) throws SQLException;
    }

    /**
     * A proxy is equal to itself only. It unwraps to itself for every interface that it has, so that the application does not get past it
     * unless it asks for a class of the driver.
     */
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    static <T> T create(Class<T> type, Handler handler, Class<?>... alsoImplements) {
        Class<?>[] interfaces = new Class<?>[alsoImplements.length + 1];
        interfaces[0] = type;
        System.arraycopy(alsoImplements, 0, interfaces, 1, alsoImplements.length);
        return type.cast(Proxy.newProxyInstance(Proxies.class.getClassLoader(), interfaces, (self, method, given) -> {
            Call call = new Call(method, given);
            return switch (call.name()) {
                case "equals" -> self == call.argument(0);
                case "hashCode" -> System.identityHashCode(self);
                case "unwrap" -> asksFor(call, self) ? self : handler.handle(call);
                case "isWrapperFor" -> asksFor(call, self) || Boolean.TRUE.equals(handler.handle(call));
                default -> handler.handle(call);
            };
        }));
    }

    private static boolean asksFor(Call call, Object proxy) {
        return call.argument(0) instanceof Class<?> wanted && wanted.isInstance(proxy);
    }
}
