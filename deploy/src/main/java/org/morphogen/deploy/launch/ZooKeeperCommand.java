package org.morphogen.deploy.launch;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.deploy.zookeeper.EnsembleServer;
import org.morphogen.deploy.zookeeper.SessionPasswordCheck;
import org.morphogen.deploy.zookeeper.StandaloneZooKeeper;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code morphogen zookeeper}: runs one standalone ZooKeeper server, for a party on one machine. */
@Command(
        name = "zookeeper",
        description = {"Run one ZooKeeper server for a party on one machine.", "Larger parties run their own ensemble."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"1:it cannot write its files", "2:usage", "3:its files are damaged"},
        mixinStandardHelpOptions = true)
final class ZooKeeperCommand implements Callable<Integer> {
    @Option(names = "--data", required = true, paramLabel = "DIR", description = "Data folder; created if missing.")
    private Path data = Path.of("");

    @Option(
            names = "--listen",
            defaultValue = "127.0.0.1:2181",
            paramLabel = "HOST:PORT",
            description = "Where to listen. Default: ${DEFAULT-VALUE}.")
    private String listen = "";

    @Option(
            names = "--tick",
            defaultValue = "1000",
            paramLabel = "MILLISECONDS",
            description = "Tick in milliseconds. Default: ${DEFAULT-VALUE}.")
    private int tickMillis;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Answer only those who have this file as zookeeper.sessionPasswordFile. Without it, every user of the machine may connect.")
    private @Nullable Path passwordFile;

    /** For the supervisor of a member, which writes zoo.cfg. */
    @Option(names = "--ensemble", hidden = true)
    private boolean ensemble;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Optional.ofNullable(passwordFile).ifPresent(SessionPasswordCheck::enforce);
        try {
            if (ensemble) {
                EnsembleServer server = new EnsembleServer(data);
                ServerProcess.run(server::run, server::close);
            } else {
                StandaloneZooKeeper server = StandaloneZooKeeper.start(data, Endpoint.parse(listen), tickMillis);
                ServerProcess.run(server::awaitTermination, server::close);
            }
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.RECORDS_LOST) {
                spec.exitCodeOnExecutionException(ExitCode.DEGRADED);
            }
            throw e;
        }
        return ExitCode.OK;
    }
}
