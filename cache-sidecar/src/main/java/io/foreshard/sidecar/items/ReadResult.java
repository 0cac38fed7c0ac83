package io.foreshard.sidecar.items;

import io.foreshard.schemas.codec.CopyHeader;

/** An item's state, and what answered it. Immutable. */
public record ReadResult(ItemCopy copy, Tier tier, CopyHeader header) {}
