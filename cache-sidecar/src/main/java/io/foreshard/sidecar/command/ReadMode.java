package io.foreshard.sidecar.command;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.sidecar.items.Key;
import java.util.List;

/** What a connection has chosen for its reads. */
public enum ReadMode {
    /** Nothing: a cache answers only for the keys that the configuration allows to be stale. */
    DEFAULT,
    /** READWRITE: every read goes to the home. */
    STRICT,
    /** READONLY: a cache also answers for the keys of which the configuration says nothing. */
    BOUNDED;

    /** Returns whether only the home may answer a read of this key. */
    public boolean isStrict(Key key) {
        return switch (this) {
            case DEFAULT -> key.caching() != Caching.BY_DEFAULT;
            case STRICT -> true;
            case BOUNDED -> key.caching() == Caching.NEVER;
        };
    }

    /** Returns whether a command that reads these keys is strict, which it is if one of them must be. */
    public boolean isStrict(List<Key> keys) {
        for (int i = 0; i < keys.size(); i++) {
            if (isStrict(keys.get(i))) {
                return true;
            }
        }
        return false;
    }
}
