package io.foreshard.controlplane.client;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keys at one revision, read in pages, so that no answer grows without bound.
 *
 * @param revision to be read, 0 for the present one
 */
public record PagedRange(ByteSequence from, ByteSequence end, long revision) {

    public static final int PAGE = 1_000;

    /** @param revision the one revision at which all of it was read */
    public record Content(List<KeyValue> entries, long revision) {}

    public static PagedRange of(String prefix, long revision) {
        return new PagedRange(EtcdKeys.bytes(prefix), OptionsUtil.prefixEndOf(EtcdKeys.bytes(prefix)), revision);
    }

    /** Returns the range that holds one key. */
    public static PagedRange only(String key, long revision) {
        return new PagedRange(EtcdKeys.bytes(key), EtcdKeys.bytes(key + '\0'), revision);
    }

    public static CompletableFuture<Content> read(EtcdClient client, String prefix) {
        return of(prefix, 0).readInto(client, new ArrayList<>());
    }

    public CompletableFuture<Content> readInto(EtcdClient client, List<KeyValue> entries) {
        return client.get(from, onePage()).thenCompose(page -> readOn(client, page, entries));
    }

    /** The first page as a part of a transaction; {@link #readOn} reads the rest. */
    public Op firstPage() {
        return Op.get(from, onePage());
    }

    public CompletableFuture<Content> readOn(EtcdClient client, GetResponse page, List<KeyValue> entries) {
        entries.addAll(page.getKvs());
        return page.isMore()
                ? after(page).readInto(client, entries)
                : CompletableFuture.completedFuture(new Content(List.copyOf(entries), revisionOf(page)));
    }

    public GetOption onePage() {
        return GetOption.builder()
                .withRange(end)
                .withLimit(PAGE)
                .withRevision(revision)
                .build();
    }

    public long revisionOf(GetResponse page) {
        return revision == 0 ? page.getHeader().getRevision() : revision;
    }

    /** The rest at the same revision, from the smallest key above the last one of the page. */
    public PagedRange after(GetResponse page) {
        byte[] last = page.getKvs().getLast().getKey().getBytes();
        return new PagedRange(ByteSequence.from(Arrays.copyOf(last, last.length + 1)), end, revisionOf(page));
    }
}
