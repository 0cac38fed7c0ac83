package io.foreshard.sidecar.items;

import io.foreshard.schemas.codec.CopyHeader;

/**
 * An item's state, and what answered it. Immutable.
 *
 * @param loggedTier what the access log names as the answer. The jobs take a cache's answer to mean that the read would not wait wherever the item lives.
 *     That is untrue of the first read after a write, which only a local home leaves a copy for, so such a read counts for that home.
 */
public record ReadResult(ItemCopy copy, Tier tier, CopyHeader header, Tier loggedTier) {

    public ReadResult(ItemCopy copy, Tier tier, CopyHeader header) {
        this(copy, tier, header, tier);
    }

    /** Returns whether the access log needs nothing but the copy and the tier, so that the read can be logged in a batch. */
    public boolean isPlain() {
        return header == CopyHeader.NONE && loggedTier == tier;
    }
}
