package io.foreshard.sidecar.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.MessageSizeEstimator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/** Makes Netty keep a connection's buffers to {@link ServerMemory#bufferBytes}. Stateless. */
final class ChannelBuffers {

    private static final MessageSizeEstimator.Handle OTHERS = DefaultMessageSizeEstimator.DEFAULT.newHandle();

    /** An unsent buffer takes all of its capacity, however short the reply in it is. */
    private static final MessageSizeEstimator BY_CAPACITY =
            () -> message -> message instanceof ByteBuf buffer ? buffer.capacity() : OTHERS.size(message);

    /** This is Netty's default for sockets. */
    private static final int READS_IN_A_ROW = 16;

    private ChannelBuffers() {}

    /** Prepares a channel that has neither read nor written yet. */
    static void limit(ChannelConfig config, ServerMemory memory) {
        config.setMessageSizeEstimator(BY_CAPACITY);
        config.setRecvByteBufAllocator(new LimitedReads(memory::bufferBytes).maxMessagesPerRead(READS_IN_A_ROW));
    }

    /** Makes the channel unwritable when more than two buffers are unsent. */
    static void limitUnsent(ChannelConfig config, int bufferBytes) {
        if (config.getWriteBufferLowWaterMark() != bufferBytes) {
            config.setWriteBufferWaterMark(new WriteBufferWaterMark(bufferBytes, 2 * bufferBytes));
        }
    }

    /** Reads as much at a time as the client tends to send, but at most one buffer. */
    @SuppressWarnings("deprecation") // Netty's own interface still returns the deprecated handle.
    private static final class LimitedReads extends AdaptiveRecvByteBufAllocator {

        private final IntSupplier bufferBytes;

        LimitedReads(IntSupplier bufferBytes) {
            this.bufferBytes = bufferBytes;
        }

        @Override
        public Handle newHandle() {
            return new Limited((ExtendedHandle) super.newHandle());
        }

        private final class Limited extends DelegatingHandle implements ExtendedHandle {

            private final ExtendedHandle adaptive;

            Limited(ExtendedHandle adaptive) {
                super(adaptive);
                this.adaptive = adaptive;
            }

            @Override
            public int guess() {
                return Math.min(adaptive.guess(), bufferBytes.getAsInt());
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return allocator.ioBuffer(guess());
            }

            @Override
            public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
                return adaptive.continueReading(maybeMoreData);
            }
        }
    }
}
