package org.morphogen.party.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.servers.Supervisor;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.status.Loss;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.Fallback;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.disk.DurableFile;

/** Lists what can replace lost rows, and carries out the two ways that need no other party. */
record WaysBack(
        AdminRemedies admin,
        Rejoin rejoin,
        Download download,
        ServerData data,
        SnapshotCommands commands,
        PartyServers servers,
        PartyProgress progress) {
    /** Fails if the coordinator cannot tell its fallbacks, since the rest may be a long detour. */
    List<WayBack> list(Loss loss, PartyStatus status) {
        List<Fallback> copies = loss.leavesRows() ? List.of() : admin.fallbacks();
        // What the other party says of its size must not decide.
        long bytes = copies.stream().mapToLong(this::matrixBytes).max().orElse(0);
        List<WayBack> ways = new ArrayList<>();
        for (Fallback copy : copies) {
            if (!copy.getAddress().isEmpty()) {
                ways.add(new WayBack(
                        "the backup " + copy.getName(),
                        time(WayBack.Source.BACKUP, copy),
                        () -> planRestore(copy, loss)));
            } else if (loss != Loss.RECORDS && !status.hasStaged()) {
                ways.add(new WayBack(
                        "its snapshot", time(WayBack.Source.SNAPSHOT, copy), () -> Optional.of(() -> reload(copy))));
            }
        }
        long head = status.getView().getServing().getHead().getBlockNumber();
        // A rejoin that the options rule out comes last, only to say so.
        Duration time = rejoin.isAllowed()
                ? WayBack.Source.OTHER_PARTY.time(bytes, 0)
                : ways.stream()
                        .map(WayBack::time)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO);
        ways.add(new WayBack("the other party", time, () -> rejoin.plan(loss, head)));
        return ways;
    }

    private Duration time(WayBack.Source source, Fallback copy) {
        return source.time(matrixBytes(copy), copy.getBlocksBehind());
    }

    /** A store that cannot be listed tells no size. Without one, a rejoin would seem to take minutes. */
    private long matrixBytes(Fallback copy) {
        try {
            return copy.getMatrixBytes() > 0
                    ? copy.getMatrixBytes()
                    : commands.folder().snapshotBytes();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED.because(e + ".").causedBy(e);
        }
    }

    /** The leader verifies the snapshot before it lets the node drop anything. */
    private void reload(Fallback snapshot) throws IOException {
        data.beginRemedy();
        data.setRowsAside(snapshot.getMatrixBytes());
        admin.reload(snapshot.getName());
    }

    private Optional<WayBack.Work> planRestore(Fallback backup, Loss loss) throws IOException {
        PartyFolder folder = commands.folder();
        if (!backup.getProblem().isEmpty()) {
            throw FailureReason.UNAVAILABLE.because(backup.getProblem()).advising("Check 'backups.to'.");
        }
        data.requireReplaceable();
        Path work = folder.unverifiedBackup();
        RejoinRules.requireDiskForBackup(backup.getMatrixBytes(), folder.roomAt(folder.unverified()));
        return Optional.of(() -> {
            progress.say(loss.clause() + ", so the party is restoring its backup " + backup.getName() + ".");
            if (folder.roomAt(work) < 2 * backup.getMatrixBytes()) {
                PartyFolder.removeFrom(folder.unverified(), file -> !file.equals(work));
            }
            restore(backup, work);
        });
    }

    /** The fetch checks every file against the manifest, and resumes after a restart. */
    private void restore(Fallback backup, Path work) throws IOException, InterruptedException {
        String digest = DeltaCodec.snapshotDigest(backup.getSnapshotDigest()).hex();
        Path fetched = Files.createDirectories(work).resolve(digest);
        PartyFolder.removeFrom(work, file -> !String.valueOf(file.getFileName()).startsWith(digest));
        WayBack.Work fetch = () -> {
            if (Files.notExists(fetched)) {
                Supervisor.Exit exit = commands.run(
                        Optional.empty(), "fetch", backup.getAddress(), "--digest=" + digest, "--out=" + fetched);
                if (exit.code() != ExitCode.OK) {
                    throw FailureReason.UNAVAILABLE
                            .because(exit.error())
                            .advising("The party keeps its data, and tries its other ways back.");
                }
            }
        };
        if (download.run(fetch)) {
            servers.stop();
            DurableFile.move(fetched, commands.folder().rejoined());
        }
    }
}
