package org.morphogen.deploy.cluster;

import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.ClosedNetwork.run;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A Tor network with authorities of its own, on loopback. Only for a {@link ClosedNetwork}, which also ends its processes. */
final class TorNetwork {
    static final String PROXY = "socks5h://127.0.0.1:9050";

    private static final int AUTHORITIES = 3;
    private static final int RELAYS = 6;
    private static final int FIRST_RELAY_PORT = 5100;
    private static final int FIRST_DIRECTORY_PORT = 5200;
    private static final int CONTROL_PORT = 9051;
    private static final String VOTING = """
            AuthoritativeDirectory 1
            V3AuthoritativeDirectory 1
            V3AuthVotingInterval 20
            V3AuthVoteDelay 4
            V3AuthDistDelay 4
            TestingV3AuthInitialVotingInterval 20
            TestingV3AuthInitialVoteDelay 4
            TestingV3AuthInitialDistDelay 4
            TestingDirAuthVoteGuard *
            TestingDirAuthVoteExit *
            TestingDirAuthVoteHSDir *
            """;

    private final Path folder;
    /** Vanguards need more relays than there are. */
    private final StringBuilder shared =
            new StringBuilder("TestingTorNetwork 1\nVanguardsLiteEnabled 0\nPathsNeededToBuildCircuits 0.25\n");

    /** A connection that the client has made. */
    record Stream(String circuit, String target) {}

    TorNetwork(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        for (int i = 0; i < AUTHORITIES; i++) {
            shared.append(authority(i));
        }
        for (int i = 0; i < RELAYS; i++) {
            String relay =
                    "Nickname relay%d\nAddress 127.0.0.1\nORPort 127.0.0.1:%d\nAssumeReachable 1\nSocksPort 0\nExitRelay 1\nExitPolicy accept 127.0.0.1:*\n"
                            .formatted(i, FIRST_RELAY_PORT + i);
            start(
                    "relay" + i,
                    relay + (i < AUTHORITIES ? VOTING + "DirPort 127.0.0.1:" + (FIRST_DIRECTORY_PORT + i) + "\n" : ""));
        }
        start("client", "SocksPort 127.0.0.1:9050\nControlPort 127.0.0.1:" + CONTROL_PORT + "\n");
    }

    /** Makes the keys of an authority, and returns the line that names it. */
    private String authority(int number) throws IOException, InterruptedException {
        Path data = privateFolder("relay" + number);
        Path keys = privateFolder("relay" + number + "/keys");
        String directory = "127.0.0.1:" + (FIRST_DIRECTORY_PORT + number);
        run(List.of(
                "sh",
                "-c",
                "cd \"$0\" && echo | tor-gencert --create-identity-key --passphrase-fd 0 -a \"$1\"",
                keys.toString(),
                directory));
        run(List.of("tor", "-f", "-", "--list-fingerprint", "--DataDirectory", data.toString(), "--ORPort", "1"));
        String identity = Files.readAllLines(keys.resolve("authority_certificate")).stream()
                .filter(line -> line.startsWith("fingerprint "))
                .findFirst()
                .orElseThrow();
        return "DirAuthority relay%d orport=%d v3ident=%s %s %s\n"
                .formatted(
                        number,
                        FIRST_RELAY_PORT + number,
                        lastWord(identity),
                        directory,
                        lastWord(Files.readString(data.resolve("fingerprint"))));
    }

    private static String lastWord(String line) {
        return line.strip().replaceFirst(".* ", "");
    }

    /**
     * Starts an onion service in a process of its own, and returns its host name.
     *
     * @param lines what follows HiddenServiceDir in its torrc
     */
    String onionService(String name, String lines) throws IOException {
        Path hostname = folder.resolve(name + "/service/hostname");
        start(name, "SocksPort 0\nHiddenServiceDir " + hostname.getParent() + "\n" + lines);
        await().until(() -> Files.exists(hostname));
        return Files.readString(hostname).strip();
    }

    /** Waits until the client has a circuit, and returns a list to which its connections are added from now on. */
    List<Stream> watchClient() throws IOException {
        Path log = folder.resolve("client.log");
        await().atMost(Duration.ofMinutes(5)).until(() -> Files.readString(log).contains("Bootstrapped 100%"));
        Socket control = new Socket(InetAddress.getLoopbackAddress(), CONTROL_PORT);
        control.getOutputStream().write("AUTHENTICATE\r\nSETEVENTS STREAM\r\n".getBytes(StandardCharsets.US_ASCII));
        BufferedReader events =
                new BufferedReader(new InputStreamReader(control.getInputStream(), StandardCharsets.US_ASCII));
        List<Stream> streams = new CopyOnWriteArrayList<>();
        // 650 STREAM id status circuit target
        Thread.startVirtualThread(() -> events.lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length > 5 && words[3].equals("SUCCEEDED"))
                .forEach(words -> streams.add(new Stream(words[4], words[5]))));
        return streams;
    }

    private void start(String name, String lines) throws IOException {
        Path torrc = Files.writeString(
                folder.resolve(name + ".torrc"), shared + "DataDirectory " + privateFolder(name) + "\n" + lines);
        var _ = ClosedNetwork.start(folder.resolve(name + ".log"), List.of("tor", "-f", torrc.toString()));
    }

    private Path privateFolder(String name) throws IOException {
        return Files.createDirectories(
                folder.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
