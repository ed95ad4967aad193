package org.morphogen.party;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.failure.FactNames;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.member.CoordinatorPoll;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.servers.PartySettings;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.setup.FirstGeneration;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.party.status.StatusReporter;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.RenewalStatus;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.Endpoint;

/** Follows the status of a running party, and takes the steps that it calls for. For one thread. */
final class PartyWatch {

    /** Every look for an unused snapshot enters the audit log. */
    private static final Backoff TIDYING = new Backoff(Duration.ofSeconds(5), Duration.ofDays(1));

    private final Predicate<PartyStatus> isOwn;
    private final PartyFolder folder;
    private final PartyProgress progress;
    private final StatusReporter reporter;
    private final FirstGeneration first;
    private boolean published;
    private boolean answered;
    private boolean diskFull;
    private boolean hasNamedPage;

    private int tidyings;
    private long nextTidyNanos = System.nanoTime();

    PartyWatch(
            Predicate<PartyStatus> isOwn, Predicate<Set<String>> mayPublish, PartyFolder folder, PartyProgress progress)
            throws IOException {
        this.isOwn = isOwn;
        this.folder = folder;
        this.progress = progress;
        this.reporter = new StatusReporter(progress, System::nanoTime);
        this.first = new FirstGeneration(folder, mayPublish);
        this.published = folder.read().published();
    }

    /** Returns the health that the answer shows. Fails only if the first publication has: a party that has served stays up, whatever happens. */
    PartyHealth observe(CoordinatorPoll.Answer answer, AdminClient admin) throws IOException {
        reportDisk();
        if (answer.status().isEmpty()) {
            if (answered) {
                progress.show("DOWN: the coordinator is not responding.");
                progress.say("DOWN: COORDINATOR_UNREACHABLE. If it has exited or hung, its supervisor restarts it. "
                        + answer.failure());
            }
            answered = false;
            return PartyHealth.down(PartyHealth.Code.COORDINATOR_UNREACHABLE)
                    .with(PartyHealth.Code.DISK_FULL, diskFull);
        }
        PartyStatus status = answer.status().get();
        answered = true;
        if (!hasNamedPage && isOwn.test(status)) {
            hasNamedPage = true;
            namePage();
        }
        if (published) {
            tidy(status, admin);
        } else {
            publish(status, answer.nodes(), admin);
        }
        // Before that, status would advise the steps that are taken here.
        if (published || status.hasStaged()) {
            reporter.report(status, Files.exists(folder.paired()), diskFull);
        }
        return PartyHealth.of(status.getCondition()).with(PartyHealth.Code.DISK_FULL, diskFull);
    }

    boolean hasPublished() {
        return published;
    }

    private void namePage() {
        try {
            SettingsFile.load(PartySettings.file(folder.run(), PartySettings.COORDINATOR), CoordinatorSettings.class)
                    .httpListen()
                    .map(at -> at.isWildcard() ? new Endpoint("127.0.0.1", at.port()) : at)
                    .ifPresent(at -> progress.say("The status page is at http://" + at + "/"));
        } catch (MorphogenException _) {
            // With --ingress-only, the coordinator's settings are the operator's own.
        }
    }

    private void reportDisk() {
        if (diskFull != folder.isFull()) {
            diskFull = !diskFull;
            progress.say(diskFull ? "warning: " + diskFull(folder) : "The disk has free space again.");
        }
    }

    static String diskFull(PartyFolder folder) {
        return "DISK_FULL: The disk of " + folder.root()
                + " is full. Free up space outside that folder, or enlarge the disk; the party then resumes"
                + " automatically.";
    }

    private void publish(PartyStatus status, List<NodeInfo> nodes, AdminClient admin) throws IOException {
        try {
            first.publish(status, nodes, admin);
            published = folder.read().published();
        } catch (MorphogenException e) {
            boolean passes =
                    e.reason().isRetryableAtAnotherCoordinator() || e.reason() == FailureReason.CHANGE_IN_PROGRESS;
            if (!passes || e.facts().containsKey(FactNames.FAILED_GENERATION)) {
                throw e;
            }
        }
    }

    private void tidy(PartyStatus status, AdminClient admin) {
        ClusterView view = status.getView();
        PartyCondition condition = status.getCondition();
        try {
            if (Files.notExists(folder.paired())) {
                whileUnpaired(status, admin);
            }
            if (isOwn.test(status)
                    && view.getServing().getGeneration() > 1
                    && view.getEarlierCount() == 0
                    && condition.getState() == PartyCondition.State.SERVING
                    && System.nanoTime() - nextTidyNanos >= 0) {
                nextTidyNanos = System.nanoTime() + TIDYING.after(++tidyings).toNanos();
                first.deleteIfUnused(admin);
            }
        } catch (IOException | MorphogenException e) {
            progress.warnOnce("Cleanup failed: " + e.getMessage());
        }
    }

    /** A coordinator keeps earlier generations for a party that is away. If it has never answered, they make room for the next renewal. */
    private void whileUnpaired(PartyStatus status, AdminClient admin) throws IOException {
        PartyCondition condition = status.getCondition();
        if (condition.hasCommonBlock()) {
            DurableFile.write(folder.paired(), new byte[0]);
        } else if (status.getRenewal().getPhase() == RenewalStatus.Phase.SAVING
                && condition.getProblemsList().stream()
                        .anyMatch(problem -> problem.getKind() == Problem.Kind.OTHER_PARTY_AWAY)) {
            for (ServedGeneration earlier : status.getView().getEarlierList()) {
                var _ = admin.askLeader(leader -> leader.abandon(AbandonRequest.newBuilder()
                        .setGeneration(earlier.getGeneration())
                        .setForce(true)
                        .build()));
            }
        }
    }
}
