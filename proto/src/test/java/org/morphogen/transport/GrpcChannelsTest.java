package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GrpcChannelsTest {
    private static final int PREFACE_BYTES = 24;
    private static final int SETTING_BYTES = 6;
    private static final int INITIAL_WINDOW_SIZE = 4;

    @Test
    void aClientTakesTwoOfTheLongestAnswersWithoutAWindowUpdate() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ManagedChannel channel = GrpcChannels.channel(
                    new Endpoint("127.0.0.1", server.getLocalPort()), TrustSettings.NONE, Runnable::run);
            channel.getState(true);
            try (Socket client = server.accept()) {
                assertThat(settings(new DataInputStream(client.getInputStream())))
                        .containsEntry(INITIAL_WINDOW_SIZE, 2 * Limits.MAX_MESSAGE_BYTES);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Reads the SETTINGS frame with which an HTTP/2 client begins. */
    private static Map<Integer, Integer> settings(DataInputStream in) throws IOException {
        in.skipNBytes(PREFACE_BYTES);
        int length = in.readInt() >>> Byte.SIZE;
        // The flags and the stream's number.
        in.skipNBytes(1 + Integer.BYTES);
        Map<Integer, Integer> settings = new HashMap<>();
        for (int at = 0; at < length; at += SETTING_BYTES) {
            settings.put(in.readUnsignedShort(), in.readInt());
        }
        return settings;
    }
}
