package org.morphogen.party.member;

import com.google.common.base.Stopwatch;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Member;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.transport.Endpoint;

/** Finds ports that a firewall closes between two machines, before the new one is added. */
final class PortCheck {

    private static final int TIMEOUT_MILLIS = 3_000;
    private static final Duration BETWEEN_GREETINGS = Duration.ofSeconds(5);
    private static final int TLS_HANDSHAKE = 0x16;

    private PortCheck() {}

    /** Opens this machine's ports until the result is closed. Fails with SETTINGS_INVALID if it cannot. */
    static ClosingStack listen(Member self) {
        ClosingStack sockets = new ClosingStack(_ -> {});
        for (MemberPort port : MemberPort.values()) {
            Endpoint at = port.listenOf(self);
            try {
                ServerSocket socket = sockets.add(new ServerSocket());
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(at.host(), at.port()));
            } catch (IOException e) {
                sockets.close();
                throw FailureReason.SETTINGS_INVALID
                        .because("Cannot listen on " + at + " for the party's other machines: " + e.getMessage() + ".")
                        .advising(
                                "A member needs the twelve ports from " + self.getFirstPort()
                                        + " on, at an address of its own machine. Correct --member-address, add --member-nat if they are mapped to it, or move the ports with --private-ports or a trial's --listen.");
            }
        }
        return sockets;
    }

    /** Returns who calls this machine's supervisor by TLS. Members greet each other every few seconds, also one that is away. */
    static Optional<String> awaitGreeting(Member self) throws IOException {
        Endpoint at = MemberPort.SUPERVISOR.listenOf(self);
        Stopwatch time = Stopwatch.createStarted();
        try (ServerSocket port = new ServerSocket()) {
            port.setReuseAddress(true);
            port.bind(new InetSocketAddress(at.host(), at.port()));
            while (time.elapsed().compareTo(BETWEEN_GREETINGS) < 0) {
                port.setSoTimeout((int)
                        Math.max(1, BETWEEN_GREETINGS.minus(time.elapsed()).toMillis()));
                try (Socket caller = port.accept()) {
                    caller.setSoTimeout(TIMEOUT_MILLIS);
                    if (caller.getInputStream().read() == TLS_HANDSHAKE) {
                        return Optional.of(caller.getInetAddress().getHostAddress());
                    }
                } catch (SocketTimeoutException | SocketException _) {
                    // Nobody has called, or only a check of the port.
                }
            }
        }
        return Optional.empty();
    }

    /** Fails with SETTINGS_INVALID unless all ports of a machine that {@link #listen}s can be reached. */
    static void requireListening(Member machine) {
        require(machine, Set.of(MemberPort.values()));
    }

    /** Does the same for a running member, on whose other ports nothing need listen. */
    static void requireServing(Member machine) {
        require(machine, Set.of(MemberPort.SUPERVISOR, MemberPort.ELECTION));
    }

    private static void require(Member machine, Set<MemberPort> listening) {
        List<String> closed;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Optional<String>>> results = Stream.of(MemberPort.values())
                    .map(port -> CompletableFuture.supplyAsync(
                            () -> Optional.of(Integer.toString(port.of(machine).port()))
                                    .filter(_ -> isClosed(port.of(machine), listening.contains(port))),
                            threads))
                    .toList();
            closed = results.stream().flatMap(result -> result.join().stream()).toList();
        }
        if (!closed.isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("The party's machines cannot reach " + machine.getName() + " at " + machine.getHost()
                            + ", TCP port " + String.join(", ", closed)
                            + ". Open that between them, or correct --member-address.")
                    .advising("Then rerun the command.");
        }
    }

    private static boolean isClosed(Endpoint port, boolean listens) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(port.host(), port.port()), TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException _) {
            return listens;
        } catch (IOException _) {
            return true;
        }
    }
}
