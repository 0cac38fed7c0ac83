package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What the planner remembers of a customer as a whole. {@link CustomerDecider} changes it. It takes under 1 kB for two regions. Not thread-safe. */
public final class CustomerPlacement {

    private static final int VERSION = 1;

    final ItemId id;
    final DemandShift shift = new DemandShift();
    final MoveState moves = new MoveState();
    final MoveDamping damping = new MoveDamping();

    /** The home of the keys that have no entry of their own. */
    Home home;

    /** The event time at which that home was learned. */
    long homeMillis;

    /** The latest move that the planner has asked for, unless it has failed or another one has followed. */
    @Nullable
    Route route;

    /** What the customer's last move has copied; 0 before the first. */
    long copiedBytes;

    /** The keys are not read again before this event time. */
    long nextCensusMillis = PlacementTime.NEVER;

    private long nowMillis;
    private String requestId = "";

    record Route(PartitionId source, PartitionId target) {}

    public CustomerPlacement(String customerId, Home home, Instant now) {
        this.id = new ItemId(customerId, ItemId.WHOLE_CUSTOMER);
        this.home = home;
        this.nowMillis = now.toEpochMilli();
        this.homeMillis = nowMillis;
    }

    public Home home() {
        return home;
    }

    /** Each key has its own event time. The customer's is the latest of them, and never goes back. */
    long advance(Instant now) {
        nowMillis = Math.max(nowMillis, now.toEpochMilli());
        return nowMillis;
    }

    /** Returns what {@link #advance} would, without changing anything. */
    long timeAt(Instant now) {
        return Math.max(nowMillis, now.toEpochMilli());
    }

    /** Notes the id under which the move that was just decided is requested. */
    public void requested(String migrationId) {
        requestId = migrationId;
    }

    public boolean waitsFor(String migrationId) {
        return isMoving() && requestId.equals(migrationId);
    }

    boolean isMoving() {
        return moves.pendingTarget(nowMillis).isPresent();
    }

    /** Returns whether the move that the planner has asked for takes a key from the one partition to the other. */
    public boolean carries(PartitionId from, PartitionId to) {
        return new Route(from, to).equals(route);
    }

    /** Returns whether a key in this partition needs no entry in the shard map, or will need none once the customer has arrived. */
    public boolean gathers(PartitionId partition) {
        return partition.equals(home.partition())
                || (route != null && route.target().equals(partition));
    }

    public byte[] toBytes() {
        return StateBytes.pack(VERSION, this::writeTo);
    }

    private void writeTo(DataOutput out) throws IOException {
        out.writeUTF(id.customerId());
        out.writeUTF(home.partition().name());
        out.writeLong(home.epoch());
        out.writeLong(nowMillis);
        out.writeLong(homeMillis);
        out.writeBoolean(route != null);
        if (route != null) {
            out.writeUTF(route.source().name());
            out.writeUTF(route.target().name());
        }
        out.writeLong(copiedBytes);
        out.writeLong(nextCensusMillis);
        out.writeUTF(requestId);
        shift.writeTo(out);
        moves.writeTo(out);
        damping.writeTo(out);
    }

    /** @throws IllegalArgumentException if the bytes are cut off or of another version */
    public static CustomerPlacement fromBytes(byte[] bytes) {
        return StateBytes.unpack(bytes, "customer placement", VERSION, CustomerPlacement::readFrom);
    }

    private static CustomerPlacement readFrom(DataInput in) throws IOException {
        CustomerPlacement customer = new CustomerPlacement(
                in.readUTF(),
                new Home(new PartitionId(in.readUTF()), in.readLong()),
                Instant.ofEpochMilli(in.readLong()));
        customer.homeMillis = in.readLong();
        if (in.readBoolean()) {
            customer.route = new Route(new PartitionId(in.readUTF()), new PartitionId(in.readUTF()));
        }
        customer.copiedBytes = in.readLong();
        customer.nextCensusMillis = in.readLong();
        customer.requestId = in.readUTF();
        customer.shift.readFrom(in);
        customer.moves.readFrom(in);
        customer.damping.readFrom(in);
        return customer;
    }
}
