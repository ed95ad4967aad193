package org.morphogen.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;

/** No call is made, so no channel connects. */
final class SharedChannelsTest {
    private static final Endpoint COORDINATOR = new Endpoint("127.0.0.1", 1);

    private final AtomicLong nanos = new AtomicLong();
    private final SharedChannels channels =
            new SharedChannels(to -> PartyDialer.LOOPBACK.channel(to, Runnable::run), nanos::get);

    @AfterEach
    void close() {
        channels.close();
    }

    @Test
    void aChannelLastsWhileItIsUsed() {
        ManagedChannel first = next();
        for (int i = 0; i < 3; i++) {
            nanos.addAndGet(SharedChannels.MAX_IDLE.toNanos());
            assertThat(next()).isSameAs(first);
        }
        nanos.addAndGet(SharedChannels.MAX_IDLE.toNanos() + 1);

        assertThat(next()).isNotSameAs(first);
        assertThat(first.isShutdown()).isTrue();
    }

    @Test
    void aFailureEndsTheChannelButNoOtherExchangeOnIt() {
        ManagedChannel first = channels.ask(COORDINATOR, channel -> {
            assertThatThrownBy(() -> channels.ask(COORDINATOR, _ -> {
                        throw Status.DEADLINE_EXCEEDED.asRuntimeException();
                    }))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(next()).isNotSameAs(channel);
            assertThat(channel.isShutdown()).isFalse();
            return channel;
        });

        assertThat(first.isShutdown()).isTrue();
        assertThat(next().isShutdown()).isFalse();
    }

    @Test
    void closingEndsExchangesOnRetiredChannelsToo() {
        channels.ask(COORDINATOR, channel -> {
            channels.retireAll();
            ManagedChannel second = next();
            assertThat(second).isNotSameAs(channel);

            channels.close();

            assertThat(channel.isShutdown() && second.isShutdown()).isTrue();
            return channel;
        });
        assertThatThrownBy(this::next).hasMessageContaining("closed");
    }

    private ManagedChannel next() {
        return channels.ask(COORDINATOR, Function.identity());
    }
}
