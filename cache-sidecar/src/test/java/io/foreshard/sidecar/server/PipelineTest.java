package io.foreshard.sidecar.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.command.Users;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private final Pipeline pipeline =
            new Pipeline(16, new PipelineMemory(ServerMemory.of(withoutUsers().limits(), 1 << 20, () -> 1)));
    private final PendingCommand read = new PendingCommand(
            "get",
            new byte[0][],
            new Plan.Read(List.of(new Key("anna:cart".getBytes(UTF_8))), (copies, now) -> Reply.NULL),
            new ClientSession(1, "test", Users.of(withoutUsers())),
            0,
            new Deadline(0, 0, () -> 0));

    /** The defaults hold the pattern of a user, which has no password. */
    private static SidecarSettings withoutUsers() {
        SidecarSettings defaults = SettingRecords.defaults(SidecarSettings.class);
        Object[] values = Arrays.stream(SidecarSettings.class.getRecordComponents())
                .map(part -> part.getName().equals("users") ? Map.of() : SettingRecords.valueOf(part, defaults))
                .toArray();
        return SettingRecords.construct(SidecarSettings.class, values);
    }

    private void answer(Reply reply) {
        assertEquals(List.of(read), pipeline.pollReady());
        read.reply = reply;
        pipeline.completed(read);
    }

    @Test
    void aReadThatFoundNoRoomAtItsHomeIsRepeatedOnce() {
        pipeline.add(read);
        answer(Replies.failed(HomeException.noRoom()));
        assertNull(pipeline.pollDone(false));

        answer(Replies.failed(HomeException.noRoom()));
        assertSame(read, pipeline.pollDone(false));
    }

    @Test
    void theLackOfRoomIsRecognizedInAnyWords() {
        pipeline.add(read);
        answer(new Reply.Failure("OVERLOADED in other words", false, Reply.Failure.Kind.NO_ROOM));
        assertNull(pipeline.pollDone(false));
    }

    @Test
    void anotherErrorInTheSameWordsIsAnswered() {
        pipeline.add(read);
        answer(new Reply.Failure("OVERLOADED " + ByteBudget.ADVICE));
        assertSame(read, pipeline.pollDone(false));
    }
}
