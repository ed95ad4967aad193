package org.morphogen.party.recovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.coordinator.upkeep.renewal.Renewal;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.disk.ChecksummedFile;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the data of a party's servers without losing sound rows, wherever the process is killed.
 *
 * <p>Each remedy stamps the node's folder, and notes the stamp beside party.json. Rows without it were out of sight then, as on a
 * disk that was not mounted. ZooKeeper may have retired them since, so its records must be rebuilt before the node starts.
 */
public final class ServerData {
    private static final Logger LOG = LoggerFactory.getLogger(ServerData.class);
    private static final String STAMP = ".stamp-";
    /** What the coordinator keeps of generations beside their snapshots. The block archive does not depend on them. */
    private static final Pattern OF_GENERATIONS = Pattern.compile("\\.(last-view|load|join|change-lists)-.*");
    /** The node's new rows with their log, and a margin. */
    private static final double COPIES = 1.5;

    private final PartyFolder folder;
    /** Only the thread that heals uses it. */
    private Optional<Object> seenDisk = Optional.empty();

    public ServerData(PartyFolder folder) {
        this.folder = folder;
    }

    /** Returns whether the node's folder is another one than at the last call, so that what the node has reported may be outdated. */
    boolean noteDisk() {
        Optional<Object> before = seenDisk;
        seenDisk = disk();
        return !seenDisk.equals(before);
    }

    private Optional<Object> disk() {
        try {
            return Optional.ofNullable(Files.readAttributes(folder.node(), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Call it before a remedy's first step. */
    void beginRemedy() throws IOException {
        if (!haveRowsTurnedUp()) {
            stampAnew();
        }
        // A disk that has come just now has got the stamp itself.
        if (haveRowsTurnedUp() || (seenDisk.isPresent() && !seenDisk.equals(disk()))) {
            throw FailureReason.UNAVAILABLE
                    .because("Rows have turned up in " + folder.node() + ".")
                    .advising("The party tries those first.");
        }
    }

    boolean haveRowsTurnedUp() {
        // A member's records are the whole party's, so its own rows never replace them.
        return !folder.member().isMember() && stamp().filter(Files::notExists).isPresent() && hasRows();
    }

    /**
     * Returns to rows that have turned up, and says so; or else puts {@link PartyFolder#rejoined} in the place of the generations, if
     * that exists. Call it while no server runs.
     */
    public void settle(Consumer<String> out) throws IOException {
        if (Files.exists(folder.rejoined()) && (haveRowsTurnedUp() || !canRename())) {
            // It can be fetched again, and the disk that has turned up may make it needless.
            WorkFolder.remove(folder.scratch());
            DurableFile.move(folder.rejoined(), folder.scratch());
            WorkFolder.remove(folder.scratch());
        }
        if (haveRowsTurnedUp()) {
            clearZooKeeper();
            stampAnew();
            out.accept("Rows have turned up in " + folder.node() + ", so the party goes on from them.");
        } else if (stamp().filter(Files::notExists).isPresent()) {
            // What the node is about to write there must not pass for rows that have turned up.
            create(stamp().orElseThrow());
        }
        if (Files.exists(folder.rejoined()) && folder.member().isMember()) {
            offerForPublication();
        } else if (Files.exists(folder.rejoined())) {
            replace();
        }
    }

    /** The other members' nodes have data too, which only a publication replaces. The name is noted first, so a crash loses nothing. */
    private void offerForPublication() throws IOException {
        String name = PartyFolder.FIRST_SNAPSHOT + "-" + UUID.randomUUID();
        ChecksummedFile.write(folder.recovering(), name.getBytes(StandardCharsets.UTF_8));
        DurableFile.move(folder.rejoined(), folder.snapshots().resolve(name));
    }

    /** Returns the verified snapshot that a member has yet to publish. */
    Optional<String> offered() {
        return ChecksummedFile.read(folder.recovering()).map(name -> new String(name, StandardCharsets.UTF_8));
    }

    void withdrawOffer() throws IOException {
        DurableFile.delete(folder.recovering());
    }

    /** The snapshot moves last, so the next call finishes what a crash has interrupted. Snapshots that the operator has saved stay. */
    private void replace() throws IOException {
        long matrixBytes = PartyFolder.manifest(folder.rejoined())
                .map(Manifest::matrixBytes)
                .orElse(0L);
        setRowsAside(matrixBytes);
        PartyFolder.removeFrom(folder.generations(), file -> !isStamp(file));
        // The folder itself may be a mount point or a link.
        Set<Path> kept = Set.of(folder.generations(), rowsAside(), folder.node().resolve("lost+found"));
        PartyFolder.removeFrom(folder.node(), file -> !kept.contains(file));
        clearZooKeeper();
        PartyFolder.removeFrom(
                folder.snapshots(), file -> OF_GENERATIONS.matcher(name(file)).matches());
        for (Path snapshot : PartyFolder.list(folder.snapshots())) {
            if (Renewal.makes(snapshot) || snapshot.equals(folder.firstSnapshot())) {
                Path aside = Files.createDirectories(snapshotsAside()).resolve(name(snapshot));
                if (hasRoom(matrixBytes) && Files.notExists(aside)) {
                    DurableFile.move(snapshot, aside);
                } else {
                    WorkFolder.remove(snapshot);
                }
            }
        }
        stampAnew();
        DurableFile.move(folder.rejoined(), folder.firstSnapshot());
    }

    /**
     * Gives the node's files second names, so that they outlast their generation, if the disk has room for new rows beside them. What an
     * earlier remedy has set aside stays instead: all since can be fetched again.
     */
    void setRowsAside(long matrixBytes) throws IOException {
        if (Files.exists(rowsAside()) || !hasRows() || !hasRoom(matrixBytes)) {
            return;
        }
        Path unfinished = unfinishedRowsAside();
        WorkFolder.remove(unfinished);
        Files.createDirectory(unfinished);
        try (Stream<Path> all = Files.walk(folder.generations(), FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : all.filter(Files::isRegularFile)
                    .filter(file -> !isStamp(file))
                    .toList()) {
                Path link = unfinished.resolve(folder.generations().relativize(file));
                Files.createDirectories(link.resolveSibling(""));
                Files.createLink(link, file);
            }
            DurableFile.moveTree(unfinished, rowsAside());
        } catch (NoSuchFileException e) {
            // The running node has removed a file meanwhile, so the next attempt can succeed.
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            LOG.warn("The node's files cannot be set aside, which takes hard links: {}", e.toString());
            WorkFolder.remove(unfinished);
        }
    }

    /** Deletes what was set aside on a disk that is full. */
    public void makeRoom() throws IOException {
        for (Path aside : allAside()) {
            if (PartyFolder.isFull(aside)) {
                WorkFolder.remove(aside);
            }
        }
    }

    /** Deletes what was set aside, once its replacement serves. */
    void dropWhatIsAside() throws IOException {
        for (Path aside : allAside()) {
            WorkFolder.remove(aside);
        }
    }

    /** Fails with UNAVAILABLE unless a fetched snapshot can be renamed into its place. */
    void requireReplaceable() throws IOException {
        if (!canRename()) {
            throw FailureReason.UNAVAILABLE
                    .because(folder.snapshots() + " is on a different mount from the party's folder.")
                    .advising("Move both onto one disk, or run 'morphogen admin restore'.");
        }
    }

    private boolean canRename() throws IOException {
        Path trial = Files.write(folder.root().resolve(".rename"), new byte[0]);
        try {
            Files.delete(Files.move(trial, folder.snapshots().resolve(".rename"), StandardCopyOption.ATOMIC_MOVE));
            return true;
        } catch (AtomicMoveNotSupportedException _) {
            Files.delete(trial);
            return false;
        }
    }

    private void clearZooKeeper() throws IOException {
        PartyFolder.removeFrom(folder.zooKeeper(), file -> !file.endsWith("lost+found"));
    }

    private boolean hasRoom(long matrixBytes) throws IOException {
        return Files.getFileStore(Files.createDirectories(folder.generations())).getUsableSpace()
                >= COPIES * matrixBytes;
    }

    private boolean hasRows() {
        try {
            return PartyFolder.list(folder.generations()).stream().anyMatch(Files::isDirectory);
        } catch (IOException _) {
            return false;
        }
    }

    /** The folder has the noted stamp at every moment. */
    private void stampAnew() throws IOException {
        Path stamp = folder.generations().resolve(STAMP + UUID.randomUUID());
        create(stamp);
        ChecksummedFile.write(stampNote(), name(stamp).getBytes(StandardCharsets.UTF_8));
        PartyFolder.removeFrom(folder.generations(), file -> isStamp(file) && !file.equals(stamp));
    }

    private void create(Path stamp) throws IOException {
        DurableFile.createFolders(folder.generations());
        DurableFile.write(stamp, new byte[0]);
    }

    private Optional<Path> stamp() {
        return ChecksummedFile.read(stampNote())
                .map(name -> folder.generations().resolve(new String(name, StandardCharsets.UTF_8)));
    }

    private static boolean isStamp(Path file) {
        return name(file).startsWith(STAMP);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private Path stampNote() {
        return folder.root().resolve("node-stamp");
    }

    private Path rowsAside() {
        return folder.node().resolve("set-aside");
    }

    private Path unfinishedRowsAside() {
        return Path.of(rowsAside() + ".unfinished");
    }

    private List<Path> allAside() {
        return List.of(unfinishedRowsAside(), rowsAside(), snapshotsAside());
    }

    Path snapshotsAside() {
        return folder.snapshots().resolve(".set-aside");
    }
}
