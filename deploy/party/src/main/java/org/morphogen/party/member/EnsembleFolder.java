package org.morphogen.party.member;

import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.morphogen.protocol.v1.Member;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.Endpoint;

/** Prepares the folder of a member's ZooKeeper server. Call its methods while that server does not run. */
record EnsembleFolder(Path data) {

    private static final String LAYOUT = "zoo.cfg.dynamic.";
    private static final Pattern LAYOUT_FILE = Pattern.compile(Pattern.quote(LAYOUT) + "[0-9a-f]{1,16}");
    private static final List<String> EPOCH_FILES = List.of("acceptedEpoch", "currentEpoch");

    private EnsembleFacts facts() throws IOException {
        Optional<Path> layout = newestLayout();
        return new EnsembleFacts(
                layout.map(EnsembleFolder::version).orElse(0L),
                layout.flatMap(EnsembleFolder::read),
                EPOCH_FILES.stream().flatMap(file -> epoch(file).stream()).toList());
    }

    int nextEnsemble(Member self, int lastEnsemble) throws IOException {
        return facts().nextEnsemble(self, lastEnsemble);
    }

    /** Makes this machine the only voter of an ensemble that keeps its records. */
    void found(Member self, int ensemble) throws IOException {
        long epoch = (long) ensemble << EnsembleFacts.EPOCH_BITS;
        MemberFolder.createPrivate(data);
        DurableFile.createFolders(records());
        for (String file : EPOCH_FILES) {
            write(records().resolve(file), Long.toString(epoch));
        }
        writeLayout(epoch << Integer.SIZE, EnsembleLayout.of(List.of(self), List.of(self)));
    }

    boolean needsFounding(Roster roster, Member self) throws IOException {
        return facts().needsFounding(roster, self);
    }

    /** Writes the settings for the next start. {@code password} lets a caller change the roster and the layout. */
    void prepare(Roster roster, Member self, MemberFolder certificates, Endpoint listen, String password)
            throws IOException {
        MemberFolder.createPrivate(data);
        for (String file : EPOCH_FILES) {
            if (epoch(file).isEmpty()) {
                // ZooKeeper then derives it from its records.
                DurableFile.delete(records().resolve(file));
            }
        }
        write(data.resolve("myid"), Integer.toString(self.getNumber()));
        Properties settings = settings(certificates, listen, password);
        settings.setProperty("dynamicConfigFile", chooseLayout(roster, self).toString());
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        settings.store(text, "Every start of 'morphogen party' overwrites this file.");
        DurableFile.write(data.resolve("zoo.cfg"), text.toByteArray());
    }

    private Path chooseLayout(Roster roster, Member self) throws IOException {
        Optional<EnsembleLayout> guess = facts().guess(roster, self);
        Optional<Path> accepted = newestLayout().filter(_ -> guess.isEmpty());
        for (Path file : MoreFiles.listFiles(data)) {
            String name = String.valueOf(file.getFileName());
            boolean isKept = accepted.isPresent() && (file.equals(accepted.get()) || name.equals(LAYOUT + "next"));
            if (name.startsWith(LAYOUT) && !isKept) {
                DurableFile.delete(file);
            }
        }
        return accepted.isPresent() ? accepted.get() : writeLayout(0, guess.orElseThrow());
    }

    private Properties settings(MemberFolder certificates, Endpoint listen, String password) {
        Properties settings = new Properties();
        settings.putAll(Map.ofEntries(
                Map.entry("dataDir", data.toString()),
                Map.entry("tickTime", "1000"),
                Map.entry("initLimit", "20"),
                Map.entry("syncLimit", "8"),
                Map.entry("clientPortAddress", listen.host()),
                Map.entry("clientPort", Integer.toString(listen.port())),
                Map.entry("standaloneEnabled", "false"),
                Map.entry("reconfigEnabled", "true"),
                Map.entry("admin.enableServer", "false"),
                Map.entry("4lw.commands.whitelist", "ruok,srvr"),
                Map.entry("DigestAuthenticationProvider.superDigest", digest(password)),
                // By default, a server that finds no leader waits up to a minute before it asks again.
                Map.entry("fastleader.maxNotificationInterval", "2000"),
                Map.entry("sslQuorum", "true"),
                Map.entry("sslQuorumReloadCertFiles", "true"),
                Map.entry(
                        "ssl.quorum.keyStore.location", certificates.identity().toString()),
                Map.entry("ssl.quorum.keyStore.type", "PEM"),
                Map.entry(
                        "ssl.quorum.trustStore.location", certificates.bundle().toString()),
                Map.entry("ssl.quorum.trustStore.type", "PEM"),
                // Every CA in the bundle could issue any name, and a caller's source address need not be its own.
                Map.entry("ssl.quorum.hostnameVerification", "false")));
        return settings;
    }

    private static String digest(String password) {
        try {
            return DigestAuthenticationProvider.generateDigest("super:" + password);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java lacks ZooKeeper's hash function", e);
        }
    }

    private Path writeLayout(long version, EnsembleLayout layout) throws IOException {
        DurableFile.delete(data.resolve(LAYOUT + "next"));
        return write(data.resolve(LAYOUT + Long.toHexString(version)), String.join("\n", layout.lines()));
    }

    /** Version 0 is a guess of this class, which no ensemble has accepted. */
    private Optional<Path> newestLayout() throws IOException {
        return (Files.isDirectory(data) ? MoreFiles.listFiles(data) : List.<Path>of())
                .stream()
                        .filter(file -> LAYOUT_FILE
                                        .matcher(String.valueOf(file.getFileName()))
                                        .matches()
                                && version(file) > 0)
                        .max(Comparator.comparingLong(EnsembleFolder::version));
    }

    private static long version(Path layout) {
        return Long.parseUnsignedLong(String.valueOf(layout.getFileName()).substring(LAYOUT.length()), 16);
    }

    private static Optional<EnsembleLayout> read(Path file) {
        return text(file)
                .flatMap(text -> Optional.of(EnsembleLayout.parse(text))
                        .filter(layout -> !layout.voters().isEmpty()
                                && layout.servers().size() == text.lines().count()));
    }

    private Optional<Long> epoch(String file) {
        return text(records().resolve(file)).map(Longs::tryParse);
    }

    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Path write(Path file, String text) throws IOException {
        DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8));
        return file;
    }

    private Path records() {
        return data.resolve("version-2");
    }
}
