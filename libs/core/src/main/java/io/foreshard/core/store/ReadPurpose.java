package io.foreshard.core.store;

/** What a read needs from the store. */
public enum ReadPurpose {
    VALUE,
    /** The value, which a cache is to keep, so that the store should log the item's next change: see {@link Tracking}. */
    CACHE,
    /** An {@link ItemValue.Outline} in place of the value. */
    OUTLINE
}
