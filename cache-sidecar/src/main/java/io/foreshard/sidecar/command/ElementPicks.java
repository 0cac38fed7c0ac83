package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.resp.ElementReplies.Part;
import io.foreshard.sidecar.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** The commands that hashes, sets and sorted sets share: they pick elements by a pattern or at random. Stateless. */
final class ElementPicks {

    /** So many random elements are read one by one, and more with the whole value. */
    private static final int MAX_SINGLE_PICKS = 32;

    private ElementPicks() {}

    /** A cursor is a number, which cannot name a place in the order of the elements. So the first page is the last, as for a small collection in Redis. */
    static Plan scan(Arguments arguments, ItemValue.Type type, Part part) throws CommandException {
        var _ = Scans.cursor(arguments.text(2));
        return DraftCommands.read(arguments, type, collection -> {
            Elements all = type == ItemValue.Type.ZSET ? collection.ranks(0, -1, false) : collection.all();
            Elements.Builder matching = new Elements.Builder();
            if (!all.isEmpty()) {
                Scans.Options options = Scans.options(arguments, 3);
                Arguments.requireSyntax(options.type().isEmpty());
                all.stream()
                        .filter(element -> options.pattern().matches(element.name()))
                        .forEach(element ->
                                matching.add(type == ItemValue.Type.ZSET ? withScoreAsText(element) : element));
            }
            return new Reply.Array(List.of(Reply.Bulk.of("0"), Replies.list(matching.build(), part)));
        });
    }

    private static Element withScoreAsText(Element member) {
        return new Element(member.name(), Bytes.utf8(Scores.format(Scores.decode(member.value()))));
    }

    /** HRANDFIELD, SRANDMEMBER and ZRANDMEMBER. A negative count allows repetitions. */
    static Plan random(Arguments arguments, ItemValue.Type type) throws CommandException {
        long seed = ThreadLocalRandom.current().nextLong();
        if (arguments.count() == 2) {
            return DraftCommands.read(arguments, type, collection -> first(distinct(collection, 1, seed)));
        }
        Arguments.requireSyntax(type != ItemValue.Type.SET || arguments.count() == 3);
        long count = arguments.integer(2);
        boolean isHash = type == ItemValue.Type.HASH;
        Arguments.requireSyntax(arguments.count() == 3
                || (arguments.count() == 4 && arguments.word(3).equals(isHash ? "withvalues" : "withscores")));
        if (count < -MutationRules.MAX_ELEMENTS) {
            throw new CommandException("ERR value is out of range");
        }
        Optional<Part> with = arguments.count() == 3 ? Optional.empty() : Optional.of(isHash ? Part.BOTH : Part.SCORED);
        return DraftCommands.read(
                arguments,
                type,
                collection -> Replies.names(
                        count < 0 ? repeated(collection, (int) -count, seed) : distinct(collection, count, seed),
                        with));
    }

    static Reply first(Elements picked) {
        return picked.isEmpty() ? Reply.NULL : new Reply.Bulk(picked.name(0));
    }

    /** @param seed makes every run of the command ask for the same elements */
    static Elements distinct(ElementDraft collection, long wanted, long seed) {
        int count = collection.count();
        return wanted >= count
                ? collection.all()
                : Elements.copyOf(at(
                        collection,
                        new SplittableRandom(seed)
                                .ints(0, count)
                                .distinct()
                                .limit(wanted)
                                .toArray()));
    }

    private static Elements repeated(ElementDraft collection, int wanted, long seed) throws CommandException {
        Elements.Builder picked = new Elements.Builder();
        long bytes = 0;
        int count = collection.count();
        for (Element element : at(
                collection,
                count == 0
                        ? new int[0]
                        : new SplittableRandom(seed).ints(wanted, 0, count).toArray())) {
            bytes += element.size();
            if (bytes > MutationRules.MAX_VALUE_BYTES) {
                throw new CommandException(Drafts.TOO_LARGE);
            }
            picked.add(element);
        }
        return picked.build();
    }

    private static Iterable<Element> at(ElementDraft collection, int[] ranks) {
        if (ranks.length <= MAX_SINGLE_PICKS && collection.type() != ItemValue.Type.HASH) {
            return ElementSelection.forEach(
                    Arrays.stream(ranks).boxed().toList(),
                    rank -> collection.ranks(rank, rank, false).getFirst());
        }
        Elements all = collection.all();
        return () -> Arrays.stream(ranks).mapToObj(all::get).iterator();
    }
}
