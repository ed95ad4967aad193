package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.morphogen.client.lookup.Address;
import org.morphogen.fixture.Waits;
import org.morphogen.wallet.Wallet;

/** Opens, uses and closes wallets in a JVM that does nothing else, and fails if anything of them stays. */
final class WalletRounds {
    private static final Pattern THREAD = Pattern.compile("#\\d+ \"([^\"]*)\"");
    /** The JDK keeps these for itself, once anything has used a virtual thread, a timer or a process. */
    private static final Pattern OF_THE_JDK = Pattern.compile(
            "main|Reference Handler|Finalizer|Signal Dispatcher|Notification Thread|Common-Cleaner|Cleaner-\\d+|process reaper.*"
                    + "|ForkJoinPool.*|VirtualThread-.*|.*Poller|CompletableFutureDelayScheduler");

    private WalletRounds() {}

    /** Takes two parties, an execution client, a token and the number of rounds. */
    public static void main(String[] arguments) throws InterruptedException {
        // The first round opens the jars.
        round(arguments);
        awaitNoThreadOrProcess();
        int descriptors = descriptors();
        for (int i = 1; i < Integer.parseInt(arguments[4]); i++) {
            round(arguments);
        }
        awaitNoThreadOrProcess();
        assertThat(descriptors()).isLessThanOrEqualTo(descriptors);
    }

    private static void round(String[] arguments) throws InterruptedException {
        URI node = URI.create(arguments[2]);
        Address token = Address.parse(arguments[3]);
        CountDownLatch watched = new CountDownLatch(1);
        try (Wallet wallet = Wallet.builder(arguments[0], arguments[1])
                .relay(node)
                .upstream(node)
                .headers(node)
                .maxAge(Duration.ZERO)
                .start()) {
            var _ = wallet.watch(List.of(token), List.of(), _ -> watched.countDown());
            // On a busy machine, a new JVM loads its classes for longer than connect() or a request waits.
            assertThat(watched.await(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as(() -> wallet.problems().toString())
                    .isTrue();
            var _ = wallet.subscribe("[\"newHeads\"]", _ -> {}, _ -> {});
            assertThat(new BigInteger(wallet.call(token, HexFormat.of().parseHex("313ce567"))))
                    .as("decimals")
                    .isEqualTo(18);
            var _ = wallet.balanceAsync(Address.parse("a1".repeat(20)));
        }
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    private static void awaitNoThreadOrProcess() {
        await().atMost(Waits.TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(threads()).isEmpty());
    }

    /** Returns the names of all threads but the JDK's, virtual ones too. */
    private static List<String> threads() throws IOException {
        Path dump = Files.createTempFile("threads", ".txt");
        Files.delete(dump);
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        String text = Files.readString(dump);
        Files.delete(dump);
        assertThat(text).contains("\"main\"");
        return THREAD.matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(OF_THE_JDK.asMatchPredicate().negate())
                .toList();
    }

    private static int descriptors() {
        return new File("/proc/self/fd").list().length;
    }
}
