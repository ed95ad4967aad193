package org.morphogen.deploy.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.ethereum.AnvilInstaller;
import org.morphogen.deploy.ethereum.GethFollowers;
import org.morphogen.deploy.ethereum.GethInstaller;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command {@code morphogen demo}: starts two parties, publishes Ethereum's genesis state, looks accounts up and
 * explains each step.
 */
@Command(
        name = "demo",
        description = {
            "Start two complete clusters on this machine, publish Ethereum's genesis state, and look accounts up"
                    + " privately while new blocks arrive.",
            "Stops everything that it started, unless --keep is given."
        },
        mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
    private static final ByteSize NODE_MEMORY = new ByteSize(64L << 20);

    @Option(
            names = "--keep",
            description = "Leave the clusters running until Ctrl-C, with a URL for a wallet. The chain runs on"
                    + " geth if geth or Go is installed; Go builds geth once, in about five minutes. With"
                    + " --chain recorded"
                    + " no geth is needed, and wallets can only read.")
    private boolean keep;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "2",
            description = "Shard nodes per party. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--chain",
            paramLabel = "MODE",
            defaultValue = "auto",
            description = {
                "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}. live: the parties follow a local"
                        + " execution client that produces new blocks; npm installs it into the demo's own"
                        + " folder. recorded: they follow blocks that"
                        + " come with this program. auto: live if that works within seconds, else recorded."
            })
    private ChainChoice.ChainMode chain = ChainChoice.ChainMode.AUTO;

    @Option(
            names = "--anvil",
            paramLabel = "FILE",
            description = "Foundry's anvil, to use as the execution client instead of installing one.")
    private @Nullable Path anvil;

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Option(
            names = "--binary-tree",
            description = "Instead show reads in the draft of Ethereum's binary tree. That needs geth 1.17.12, or Go to"
                    + " build it, and takes no other option but --keep.")
    private boolean binaryTree;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        if (nodes < 1 || nodes > 16) {
            throw FailureReason.SETTINGS_INVALID.because("--nodes: must be from 1 to 16.");
        }
        if (chain == ChainChoice.ChainMode.RECORDED && anvil != null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--anvil: recorded blocks need no execution client; leave out --anvil or --chain=recorded.");
        }
        PrintWriter out = spec.commandLine().getOut();
        DemoPrinter story = new DemoPrinter(output == OutputFormat.TEXT ? out : new PrintWriter(Writer.nullWriter()));
        Consumer<String> notice = text -> {
            spec.commandLine().getErr().println(text);
            spec.commandLine().getErr().flush();
        };
        if (binaryTree) {
            return showBinaryTree(out, notice);
        }
        Optional<Path> geth = findGeth(notice);
        ClusterPlan plan = new ClusterPlan(ClusterPlan.ownLauncher(), freshFolder(), nodes, 1, NODE_MEMORY);
        ChainChoice choice =
                new ChainChoice(chain, Optional.ofNullable(anvil), new AnvilInstaller("npm"), geth, notice);
        Demo demo = new Demo(plan, choice, story);
        return runIn(plan.folder(), demo::close, notice, () -> {
            DemoReport report = demo.run();
            if (output == OutputFormat.JSON) {
                new CommandOutput(out, output).print(report, DemoReport::toString);
            }
            if (keep) {
                story.printPage(openPage(demo));
                story.printCommands(
                        demo.cluster().clientSettings(),
                        demo.coordinators(),
                        demo.webUrls(),
                        report,
                        demo.openEndpoint(),
                        demo.wallet());
            }
            return report.allAsExpected();
        });
    }

    private int showBinaryTree(PrintWriter out, Consumer<String> notice) throws Exception {
        if (spec.commandLine().getParseResult().matchedOptions().size() > (keep ? 2 : 1)) {
            throw FailureReason.SETTINGS_INVALID.because("--binary-tree: takes no other option but --keep.");
        }
        Path geth = new GethInstaller(System.getenv()).find(notice);
        ClusterPlan plan = new ClusterPlan(ClusterPlan.ownLauncher(), freshFolder(), 1, 1, NODE_MEMORY);
        ClosingStack running = new ClosingStack(_ -> {});
        return runIn(plan.folder(), running::close, notice, () -> {
            notice.accept("Starting geth with the binary tree of EIP-8297, a draft, and two parties that follow it.");
            return new BinaryTreeDemo(running.add(new GethFollowers(geth, plan, BinaryTreeDemo.genesis(), 2, "")), out)
                    .run(keep);
        });
    }

    /** Runs a demo, which returns whether all was as expected. In the end stops it, and clears its folder. */
    private int runIn(Path folder, Runnable stop, Consumer<String> notice, Callable<Boolean> demo) throws Exception {
        Runnable cleanUp = () -> {
            stop.run();
            FolderRemoval.remove(folder);
        };
        // The finally block below does not run after Ctrl-C.
        Thread cleaner = new Thread(cleanUp, "clean-up");
        Runtime.getRuntime().addShutdownHook(cleaner);
        boolean hasFailed = true;
        try {
            hasFailed = !demo.call();
            if (keep) {
                new CountDownLatch(1).await();
            }
            return hasFailed ? ExitCode.FAILED : ExitCode.OK;
        } finally {
            if (hasFailed && withdraw(cleaner)) {
                stop.run();
                FolderRemoval.removeAllButLogs(folder);
                notice.accept("The demo's logs are in " + folder + ".");
            } else {
                cleanUp.run();
            }
        }
    }

    /** Returns false after Ctrl-C, which fails the demo by ending its processes. */
    private static boolean withdraw(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            return false;
        }
    }

    /** Only a wallet needs geth, which may take minutes to build. */
    private Optional<Path> findGeth(Consumer<String> notice) throws InterruptedException {
        if (!keep || anvil != null || chain == ChainChoice.ChainMode.RECORDED) {
            return Optional.empty();
        }
        try {
            return Optional.of(new GethInstaller(System.getenv()).find(notice));
        } catch (MorphogenException e) {
            notice.accept("geth cannot be used: " + e.getMessage() + ".");
            return Optional.empty();
        }
    }

    /** Returns where the page for browsers is, or why there is none. */
    private static String openPage(Demo demo) {
        try {
            return demo.openPage().toString();
        } catch (MorphogenException e) {
            return e.explain();
        }
    }

    private static Path freshFolder() {
        try {
            return Files.createTempDirectory("morphogen-demo-");
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot create a folder for the demo.")
                    .causedBy(e);
        }
    }
}
