package io.foreshard.partitions.tables;

import static com.google.common.math.LongMath.saturatedAdd;
import static com.google.common.math.LongMath.saturatedMultiply;
import static com.google.common.math.LongMath.saturatedSubtract;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.Sequence.IdColumn;
import io.foreshard.partitions.tables.SequenceRelation.BlockUse;
import io.foreshard.partitions.tables.SequenceRelation.Parting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A sequence and its counterparts in other partitions, with the rule's verdict on each pair. The check, the separation and the catch-up all work from this.
 * Methods that look at rows query the partitions, which have to be open. Numbers are those of {@link Sequence}. For one thread.
 *
 * @param members the most advanced first
 */
record SequenceFamily(
        List<Sequence> members, List<SequenceRelation> relations, Map<PartitionId, TableGroupInstallation> partitions) {

    /** Blocks are looked for this many steps around a position, and among this many ids. */
    private static final int SAMPLED_STEPS = 3;

    private static final int MAX_SAMPLED_IDS = 100;

    /** An id that is further ahead of a sequence was probably chosen by hand. */
    private static final long MAX_LAG = 1_000_000;

    /** JPA takes blocks of this size by default, for primary keys that have no default. */
    private static final long JPA_STEP = 50;

    /** Reads the sequences of the group that this role can read, in the order of their names. */
    static List<SequenceFamily> read(Map<PartitionId, TableGroupInstallation> partitions) {
        return SequencePairing.read(partitions).families();
    }

    /** Whether every partition has a member that was compared with all others, and no two members fill different columns. */
    boolean isComplete() {
        return members.size() == partitions.size()
                && relations.size() == members.size() * (members.size() - 1)
                && members.stream()
                                .map(Sequence::filledColumns)
                                .filter(columns -> !columns.isEmpty())
                                .distinct()
                                .count()
                        <= 1;
    }

    boolean fillsColumns() {
        return members.stream().anyMatch(one -> !one.filledColumns().isEmpty());
    }

    Sequence leader() {
        return members.get(0);
    }

    String name() {
        return leader().name();
    }

    Stream<SequenceRelation> relationsOf(Sequence one) {
        return relations.stream().filter(relation -> relation.here().partition().equals(one.partition()));
    }

    /** @throws StoreException BROKEN if it counts up in one partition and down in another, which no plan can separate */
    void requireOneDirection() {
        if (members.stream().anyMatch(one -> one.ascends() != leader().ascends())) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "sequence " + name()
                            + " counts up in one partition and down in another, through the same numbers; give it one direction",
                    null);
        }
    }

    boolean has(Parting verdict) {
        return relations.stream().anyMatch(relation -> relation.verdict() == verdict);
    }

    /** Whether two partitions can give out the same id. */
    boolean overlaps() {
        return repeatsNumbers() || (has(Parting.DOUBTFUL) && givesBlocks());
    }

    /** Whether two partitions count through the same numbers. Where the positions leave that open, the rows decide. */
    boolean repeatsNumbers() {
        return has(Parting.OVERLAP)
                || relations.stream().anyMatch(pair -> pair.verdict() == Parting.UNPROVEN_RANGES && lags(pair.here()));
    }

    /** Whether ranges or remainders part all members beyond doubt. */
    boolean isSeparate() {
        return relations.stream().allMatch(pair -> pair.hasRanges() || pair.verdict() == Parting.REMAINDERS);
    }

    /** Whether it seems to serve entities with an {@code allocationSize} of 1. Hibernate's validation of the schema fails if that step changes. */
    boolean givesSingleEntityIds() {
        return members.stream().allMatch(one -> one.ascends() && one.step() == 1)
                && members.stream().flatMap(one -> one.columns().stream()).anyMatch(IdColumn::isEntityId);
    }

    boolean mayGiveBlocks() {
        return relations.stream().anyMatch(relation -> relation.blockUse() != BlockUse.UNLIKELY);
    }

    /** Whether the step or the rows show that the application takes a block of ids for each number. */
    boolean givesBlocks() {
        // The step proves nothing if a partition joins others that already have remainders.
        boolean stepShowsBlocks = relations.stream().anyMatch(relation -> relation.blockUse() == BlockUse.LIKELY)
                && relations.stream().noneMatch(SequenceRelation::presumesRemainders);
        return stepShowsBlocks || (mayGiveBlocks() && members.stream().anyMatch(this::hasIdsBetweenSteps));
    }

    /** Looks for recent ids with a remainder that no partition has. */
    private boolean hasIdsBetweenSteps(Sequence one) {
        Set<Long> remainders = members.stream()
                .map(member -> Math.floorMod(member.last(), one.step()))
                .collect(Collectors.toSet());
        long reach = saturatedMultiply(SAMPLED_STEPS, one.step());
        return one.isUsed()
                && ids(
                                one,
                                saturatedSubtract(one.last(), reach),
                                saturatedAdd(one.last(), reach),
                                column -> !column.isGuess() || one.step() == JPA_STEP)
                        .anyMatch(id -> !remainders.contains(Math.floorMod(id, one.step())));
    }

    /** Whether no other partition counts through the numbers of this one. */
    boolean hasOwnRange(Sequence one) {
        return members.size() > 1 && relationsOf(one).allMatch(SequenceRelation::hasRanges);
    }

    /** Returns the last number before the end of its type, the end of its range, or another partition's range. */
    long end(Sequence one) {
        return relationsOf(one)
                .filter(SequenceRelation::hasRanges)
                .flatMapToLong(relation -> relation.boundary().stream())
                .reduce(one.max(), Math::min);
    }

    /** Returns the members with a range of their own that are about to give an id which a row has. */
    List<Sequence> lagging() {
        return members.stream()
                .filter(one -> hasOwnRange(one) && !one.cycles() && lags(one))
                .toList();
    }

    /** The position is read again after the rows, because the application draws numbers meanwhile. */
    private boolean lags(Sequence one) {
        OptionalLong taken =
                highestId(one, Math.min(end(one), saturatedAdd(one.next(), MAX_LAG)), column -> !column.isGuess());
        String next = "SELECT least(%s, %s * last_value::numeric + %s * is_called::integer) FROM %s"
                .formatted(Long.MAX_VALUE, one.signed(1), one.step(), one.name());
        return taken.isPresent() && numbers(one, next).allMatch(number -> number <= taken.getAsLong());
    }

    /** Returns the highest number up to this one that any partition has given or stores, and at least the position of this member. */
    long highest(Sequence one, long upTo) {
        LongStream positions = members.stream()
                .filter(other -> other.ascends() == one.ascends())
                .mapToLong(Sequence::last)
                .filter(last -> last <= upTo);
        return LongStream.concat(positions, highestId(one, upTo, column -> !column.isGuess()).stream())
                .reduce(one.last(), Math::max);
    }

    /** Returns the highest id of any partition's rows between the position of this member and that number. */
    OptionalLong highestId(Sequence one, long upTo, Predicate<IdColumn> columns) {
        return ids(one, one.last(), upTo, columns).max();
    }

    /** Returns the highest ids of each column in each partition between two numbers of this member. */
    private LongStream ids(Sequence one, long from, long to, Predicate<IdColumn> columns) {
        String query =
                "(SELECT %1$s::bigint FROM %2$s WHERE %1$s BETWEEN %3$s AND %4$s ORDER BY %2$s.%1$s %5$s LIMIT %6$s)";
        long low = one.signed(one.ascends() ? from : to);
        long high = one.signed(one.ascends() ? to : from);
        return members.stream().flatMapToLong(holder -> {
            String all = holder.columns().stream()
                    .filter(columns.and(IdColumn::isSearchable))
                    .map(column -> query.formatted(
                            column.name(), column.table(), low, high, one.ascends() ? "DESC" : "ASC", MAX_SAMPLED_IDS))
                    .collect(Collectors.joining(" UNION "));
            return all.isEmpty() ? LongStream.empty() : numbers(holder, all).map(one::signed);
        });
    }

    private LongStream numbers(Sequence at, String query) {
        List<Long> numbers =
                partitionOf(at).read(connection -> Statements.list(connection, query, row -> row.getLong(1)));
        return numbers.stream().mapToLong(Long::longValue);
    }

    TableGroupInstallation partitionOf(Sequence one) {
        return Objects.requireNonNull(partitions.get(one.partition()));
    }
}
