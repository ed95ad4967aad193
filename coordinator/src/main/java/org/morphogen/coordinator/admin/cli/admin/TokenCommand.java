package org.morphogen.coordinator.admin.cli.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.MakeTokenRequest;
import org.morphogen.protocol.v1.MakeTokenResponse;
import org.morphogen.protocol.v1.VoidTokensRequest;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.settings.TextFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen admin token}. picocli sets the fields. */
@Command(
        name = "token",
        mixinStandardHelpOptions = true,
        description = {
            "Write a member token, with which machines can be added to the party for a day.",
            "Whoever has it can control the party, so never give it to the other operator."
        },
        footer = "JSON: file, name, expires; with --void: voided.")
final class TokenCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String TOKEN_PREFIX = "morphogen-member@";

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(names = "--out", paramLabel = "FILE", description = "Where to write it. Default: member-token.")
    private Path out = Path.of("member-token");

    @Option(names = "--void", description = "Write none, but void all tokens that have been made.")
    private boolean voids;

    /** The JSON document of --void. */
    record Voided(boolean voided) {}

    /** The JSON document. */
    record Written(String file, String name, String expires) {}

    @Override
    public Integer call() {
        if (voids) {
            var _ = admin.options()
                    .supervisor(TIMEOUT)
                    .ask(stub -> stub.voidTokens(VoidTokensRequest.getDefaultInstance()));
            admin.output().print(new Voided(true), _ -> "All member tokens are void.");
            return ExitCode.OK;
        }
        MakeTokenResponse made;
        try {
            requireReplaceable();
            made = admin.options()
                    .supervisor(TIMEOUT)
                    .ask(stub -> stub.makeToken(MakeTokenRequest.getDefaultInstance()));
            DurableFile.writePrivate(out, made.getToken() + "\n");
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write " + out.toAbsolutePath() + ".")
                    .advising("Name a file in a folder of this user with --out.")
                    .causedBy(e);
        }
        Written written = new Written(
                out.toString(),
                made.getName(),
                Instant.ofEpochSecond(made.getExpires()).toString());
        admin.output()
                .print(
                        written,
                        _ -> "Copy %s to the new machine as member-token, and run this there before %s:%n  %s"
                                .formatted(out, written.expires(), made.getCommand()));
        return ExitCode.OK;
    }

    private void requireReplaceable() throws IOException {
        if (Files.exists(out) && !TextFile.read(out, 1).startsWith(TOKEN_PREFIX)) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--out: " + out + " exists, and is no member token.")
                    .advising("Choose another file.");
        }
    }
}
