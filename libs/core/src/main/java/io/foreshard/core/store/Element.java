package io.foreshard.core.store;

/** One element of a collection: a field of a hash, a member of a set or of a sorted set, or an entry of a list. Its name is unique there. Immutable. */
public record Element(Bytes name, Bytes value) {

    public long size() {
        return (long) name.length() + value.length();
    }
}
