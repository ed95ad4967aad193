package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.DigestsPart;
import org.morphogen.protocol.v1.DigestsRequest;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.TextTable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code morphogen admin digests}: prints the digest of every chunk as the nodes hold it. picocli sets the
 * fields.
 */
@Command(
        name = "digests",
        mixinStandardHelpOptions = true,
        description = {
            "Print the digest of every chunk that the party serves, as its nodes hold it at one"
                    + " epoch. Two parties hold the same rows if the line 'all chunks' is the same for the same"
                    + " block.",
            "Nodes read all their rows for this, one chunk at a time, which takes seconds per GiB. They answer"
                    + " queries meanwhile."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all replicas of each chunk agree",
            "1:failed",
            "2:usage",
            "3:some replica differs, or returned no digest"
        },
        footer =
                "JSON: party, generation, snapshotDigest, epoch, epochDigest, blockNumber, blockHash, allChunks (SHA-256"
                        + " of the lines that text output has for chunks; empty while some chunk has no digest),"
                        + " chunks[file, sha256 (empty if replicas differ, or none returned a digest),"
                        + " replicas[node, sha256, agrees, problem]].")
final class DigestsCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofHours(1);

    @Mixin
    private AdminCall admin = new AdminCall();

    @ArgGroup
    private At at = new At();

    /**
     * The options that choose the epoch of the digests. picocli sets at most one of the fields; without any, the epoch
     * is the head.
     */
    private static final class At {
        @Option(names = "--epoch", paramLabel = "N", description = "Epoch of the digests. Default: the head.")
        private @Nullable Long epoch;

        @Option(names = "--block", paramLabel = "N", description = "Block of the digests, instead of an epoch.")
        private @Nullable Long block;

        DigestsRequest request() {
            DigestsRequest.Builder request = DigestsRequest.newBuilder();
            if (epoch != null) {
                request.setEpoch(epoch);
            }
            if (block != null) {
                request.setBlockNumber(block);
            }
            return request.build();
        }
    }

    @Override
    public Integer call() {
        List<DigestsPart> parts = admin.client(TIMEOUT).askUntilTimeout(stub -> {
            List<DigestsPart> received = new ArrayList<>();
            stub.digests(at.request()).forEachRemaining(received::add);
            return received;
        });
        DigestReport.Digests digests = DigestReport.of(parts);
        admin.output().print(digests, DigestsCommand::text);
        return digests.agree() ? ExitCode.OK : ExitCode.DEGRADED;
    }

    private static String text(DigestReport.Digests digests) {
        StringBuilder text = new StringBuilder(
                "party        %d, generation %d\nblock        %d %s\nepoch        %d %s\nall chunks   %s\n"
                        .formatted(
                                digests.party(),
                                digests.generation(),
                                digests.blockNumber(),
                                digests.blockHash(),
                                digests.epoch(),
                                digests.epochDigest(),
                                digests.allChunks().isEmpty() ? "-" : digests.allChunks()));
        digests.chunks().forEach(chunk -> text.append('\n').append(chunk.line()));
        if (!digests.agree()) {
            text.append("\n\n").append(table(digests));
        }
        return text.toString();
    }

    private static TextTable table(DigestReport.Digests digests) {
        TextTable table = new TextTable("CHUNK", "NODE", "SHA-256", "PROBLEM");
        for (DigestReport.Chunk chunk : digests.chunks()) {
            chunk.replicas().stream()
                    .filter(replica -> !replica.agrees())
                    .forEach(replica -> table.row(
                            chunk.file(),
                            replica.node(),
                            replica.sha256().isEmpty() ? "-" : replica.sha256(),
                            replica.problem().isEmpty() ? "differs" : replica.problem()));
        }
        return table;
    }
}
