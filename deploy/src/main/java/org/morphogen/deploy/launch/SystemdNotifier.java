package org.morphogen.deploy.launch;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd how this service is, if systemd has started it: a line to the socket that NOTIFY_SOCKET names. Java has no
 * such sockets, so the C library sends it.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final int UNIX = 1;
    private static final int DATAGRAM = 2;
    private static final int NO_SIGNAL = 0x4000;
    /** The length of a socket's name in the C library's struct. */
    private static final int MAX_NAME_BYTES = 107;

    private SystemdNotifier() {}

    /** Says that the service accepts calls. */
    static void ready() {
        tell("READY=1");
    }

    /** Says that the service ends. */
    static void stopping() {
        tell("STOPPING=1");
    }

    private static void tell(String line) {
        String socket = System.getenv("NOTIFY_SOCKET");
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            send(socket, line);
        } catch (Throwable e) {
            // Calls of the C library declare to throw anything. The service runs as well without systemd knowing.
            LOG.warn("systemd could not be notified of {}: {}", line, e.toString());
        }
    }

    @SuppressWarnings("restricted")
    private static void send(String socket, String line) throws Throwable {
        byte[] name = socket.getBytes(StandardCharsets.UTF_8);
        if (name.length > MAX_NAME_BYTES) {
            throw new IllegalArgumentException("NOTIFY_SOCKET is too long");
        }
        if (name[0] == '@') {
            name[0] = 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Short.BYTES + MAX_NAME_BYTES + 1);
            address.set(ValueLayout.JAVA_SHORT, 0, (short) UNIX);
            MemorySegment.copy(name, 0, address, ValueLayout.JAVA_BYTE, Short.BYTES, name.length);
            MemorySegment text = arena.allocateFrom(line);
            int descriptor = (int) call("socket", 3).invokeExact(UNIX, DATAGRAM, 0);
            if (descriptor < 0) {
                throw new IllegalStateException("cannot create a socket");
            }
            try {
                long sent = (long) sendto().invokeExact(
                                descriptor, text, (long) line.length(), NO_SIGNAL, address, Short.BYTES + name.length);
                if (sent != line.length()) {
                    throw new IllegalStateException("nothing is listening on " + socket);
                }
            } finally {
                int ignored = (int) call("close", 1).invokeExact(descriptor);
            }
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle call(String name, int arguments) {
        ValueLayout[] numbers = new ValueLayout[arguments];
        Arrays.fill(numbers, ValueLayout.JAVA_INT);
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, numbers));
    }

    @SuppressWarnings("restricted")
    private static MethodHandle sendto() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("sendto"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_INT));
    }
}
