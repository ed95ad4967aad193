package org.morphogen.coordinator.admin;

import com.google.common.html.HtmlEscapers;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.health.condition.RecentBlocks;
import org.morphogen.coordinator.health.condition.RecentBlocks.TakenBlock;
import org.morphogen.protocol.v1.CoordinatorInfo;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.SilentReplica;
import org.morphogen.protocol.v1.StagedGeneration;
import org.morphogen.server.cluster.CatchUpText;
import org.morphogen.server.cluster.LookupVerdict;
import org.morphogen.server.web.LivePage;
import org.morphogen.settings.ByteSize;

/**
 * The party's status for people: what is wrong and what to do, nodes, shards, generations and the last blocks. The page brings
 * itself up to date, and needs nothing from elsewhere. Thread-safe.
 */
public record StatusPage(PartyReport report, RecentBlocks blocks, Supplier<Optional<MachineList>> machines) {
    private static final String TEMPLATE = LivePage.resource(StatusPage.class, "status.html");

    /** Returns the page as it is now. */
    public String html() {
        PartyStatus status = report.status();
        String content = summary(status)
                + problems(status)
                + warnings(status.getCondition())
                + catchUps(status.getCondition())
                + staged(status)
                + machines.get()
                        .map(list -> machines(list, status.getCondition()))
                        .orElse("")
                + nodes(report.nodes().getNodesList())
                + coordinators(status.getCoordinatorsList())
                + coming(status.getCondition())
                + shards(status)
                + generations(
                        report.generations().getGenerationsList(),
                        status.getView().getServing().getGeneration())
                + blocks(blocks.newestFirst(), status.getLeaderId().equals(status.getCoordinatorId()));
        return TEMPLATE.replace("{script}", LivePage.SCRIPT)
                .replace("{party}", Integer.toString(status.getParty()))
                .replace("{state}", status.getCondition().getState().name())
                .replace("{content}", content);
    }

    private static String summary(PartyStatus status) {
        String leader = status.getLeaderId().isEmpty()
                ? "There is no leader."
                : text(status.getLeaderId()) + " leads, term " + status.getTerm() + ".";
        return "<p id=\"lookups\">Can clients look up? <strong>%s</strong></p><p><span class=\"state %s\">%s</span> %s</p><p class=\"quiet\">As %s saw it at %s UTC.</p>"
                .formatted(
                        text(LookupVerdict.text(status)),
                        status.getCondition().getState().name().toLowerCase(Locale.ROOT),
                        word(status.getCondition().getState()),
                        leader,
                        text(status.getCoordinatorId()),
                        LivePage.time(Instant.now()));
    }

    static String problems(PartyStatus status) {
        if (status.getCondition().getProblemsCount() == 0) {
            return "<h2>Problems</h2><p>None.</p>";
        }
        return "<h2>Problems</h2><ul class=\"problems\">"
                + status.getCondition().getProblemsList().stream()
                        .filter(problem -> problem.getCausedByValue() == 0)
                        .map(StatusPage::problem)
                        .collect(Collectors.joining())
                + "</ul>";
    }

    private static String problem(Problem problem) {
        String since = problem.getSince() == 0
                ? ""
                : " <span class=\"quiet\">Since " + LivePage.time(Instant.ofEpochSecond(problem.getSince()))
                        + " UTC.</span>";
        String subject = problem.getMachine().isEmpty() ? problem.getSubject() : problem.getMachine();
        return "<li><strong>" + problem.getKind() + (subject.isEmpty() ? "" : ", " + text(subject)) + "</strong>: "
                + text(problem.getDescription()) + since + "<br>What to do: "
                + text(problem.getAdvice()) + "</li>";
    }

    static String warnings(PartyCondition condition) {
        return condition.getWarningsCount() == 0
                ? ""
                : condition.getWarningsList().stream()
                        .map(warning ->
                                "<li><strong>" + warning.getKind() + "</strong>: " + text(warning.getDescription())
                                        + "<br>What to do: " + text(warning.getAdvice()) + "</li>")
                        .collect(Collectors.joining("", "<h2>Warnings</h2><ul class=\"problems\">", "</ul>"));
    }

    static String catchUps(PartyCondition condition) {
        return condition.getCatchUpsCount() == 0
                ? ""
                : condition.getCatchUpsList().stream()
                        .map(one -> "<p><meter min=\"0\" max=\"100\" value=\"%d\"></meter> %s</p>"
                                .formatted(one.getPercent(), CatchUpText.of(one)))
                        .collect(Collectors.joining("", "<h2>Catching up</h2>", ""));
    }

    private static String staged(PartyStatus status) {
        if (!status.hasStaged()) {
            return "";
        }
        StagedGeneration staged = status.getStaged();
        String progress = staged.getChunksWanted() == 0
                ? ""
                : " <meter min=\"0\" max=\"%d\" value=\"%d\">%d of %d</meter> %d of %d chunks"
                        .formatted(
                                staged.getChunksWanted(),
                                staged.getChunksReady(),
                                staged.getChunksReady(),
                                staged.getChunksWanted(),
                                staged.getChunksReady(),
                                staged.getChunksWanted());
        return "<h2>Being published</h2><p>Generation %d, %s: %s%s%s</p>"
                .formatted(
                        staged.getGeneration(),
                        text(staged.getSnapshot()),
                        word(staged.getPhase()),
                        progress,
                        staged.getStalled().isEmpty() ? "" : ". " + text(staged.getStalled()));
    }

    static String coming(PartyCondition condition) {
        return condition.getBytesComing() == 0
                ? ""
                : "<p>Nodes have %s left to load%s.</p>"
                        .formatted(
                                new ByteSize(condition.getBytesComing()),
                                condition.getMinutesLeft() == 0
                                        ? ""
                                        : ", about " + condition.getMinutesLeft() + " min left");
    }

    static String machines(MachineList list, PartyCondition condition) {
        return table(
                        "Machines",
                        "<th>Machine<th>State<th>Roles<th>Share<th>Memory for chunks<th>Version<th>Node<th>Address",
                        list.getMachinesList().stream()
                                .map(one -> "<tr%s><th scope=\"row\">%s<td>%s<td>%s<td>%d%%<td>%s<td>%s<td>%s<td>%s"
                                        .formatted(
                                                colour(one, condition),
                                                text(one.getName()),
                                                word(state(one, condition)),
                                                text(String.join(", ", one.getRolesList())),
                                                one.getSharePercent(),
                                                new ByteSize(one.getRoomBytes()),
                                                text(one.getRelease()),
                                                text(one.getNodeId()),
                                                text(one.getHost())))
                                .toList())
                + "<p>" + text(list.getSurvives()) + "</p>";
    }

    /** The list stands still while ZooKeeper has no quorum, and the condition does not. */
    private static MachineInfo.State state(MachineInfo machine, PartyCondition condition) {
        return problemsOf(machine, condition).anyMatch(problem -> problem.getKind() == Problem.Kind.MACHINE_AWAY)
                ? MachineInfo.State.AWAY
                : machine.getState();
    }

    private static String colour(MachineInfo machine, PartyCondition condition) {
        if (state(machine, condition) == MachineInfo.State.AWAY) {
            return " class=\"bad\"";
        }
        return problemsOf(machine, condition).findAny().isPresent() ? " class=\"poor\"" : "";
    }

    private static Stream<Problem> problemsOf(MachineInfo machine, PartyCondition condition) {
        return condition.getProblemsList().stream()
                .filter(problem -> problem.getMachine().equals(machine.getName()));
    }

    private static String nodes(List<NodeInfo> nodes) {
        return table(
                "Nodes",
                "<th>Node<th>State<th>Memory for chunks<th>Chunks<th>Engine<th>Version<th>Address",
                nodes.stream()
                        .map(node -> "<tr><th scope=\"row\">%s<td>%s%s<td>%s<td>%d of %d<td>%s<td>%s<td>%s"
                                .formatted(
                                        text(node.getNodeId()),
                                        word(node.getState()),
                                        node.getProblem().isEmpty() ? "" : ": " + text(node.getProblem()),
                                        memory(node),
                                        node.getChunksReady(),
                                        node.getChunksWanted(),
                                        text(node.getEngine()),
                                        text(node.getVersion()),
                                        text(node.getEndpoint())))
                        .toList());
    }

    private static String coordinators(List<CoordinatorInfo> coordinators) {
        return table(
                "Coordinators",
                "<th>Coordinator<th>Version<th>Address",
                coordinators.stream()
                        .map(one -> "<tr><th scope=\"row\">%s<td>%s<td>%s"
                                .formatted(
                                        text(one.getCoordinatorId()), text(one.getVersion()), text(one.getEndpoint())))
                        .toList());
    }

    private static String memory(NodeInfo node) {
        if (node.getMemoryLimitBytes() == 0) {
            return "unknown";
        }
        String used = new ByteSize(node.getMemoryUsedBytes()) + " of " + new ByteSize(node.getMemoryLimitBytes());
        return "<meter min=\"0\" max=\"%d\" value=\"%d\">%s</meter> %s"
                .formatted(node.getMemoryLimitBytes(), node.getMemoryUsedBytes(), used, used);
    }

    /** Returns which replicas answer now. The view alone does not tell: nobody changes it while there is no leader. */
    static String shards(PartyStatus status) {
        return table(
                "Shards",
                "<th>Shard<th>Replicas that answer<th>On",
                status.getView().getServing().getShardsList().stream()
                        .map(shard -> shard(shard, silent(status, shard)))
                        .toList());
    }

    private static String shard(Shard shard, Map<String, String> silent) {
        List<String> nodes =
                shard.getReplicasList().stream().map(Replica::getNodeId).toList();
        return "<tr><th scope=\"row\">%d<td>%d of %d<td>%s"
                .formatted(
                        shard.getId(),
                        nodes.stream().filter(node -> !silent.containsKey(node)).count(),
                        nodes.size(),
                        nodes.stream()
                                .map(node -> silent.containsKey(node) ? node + " (" + silent.get(node) + ")" : node)
                                .map(StatusPage::text)
                                .collect(Collectors.joining(", ")));
    }

    /** Returns why replicas of a shard do not answer, by the ids of their nodes. */
    private static Map<String, String> silent(PartyStatus status, Shard shard) {
        return status.getCondition().getSilentList().stream()
                .filter(one -> one.getShard() == shard.getId())
                .collect(Collectors.toMap(SilentReplica::getNodeId, SilentReplica::getProblem));
    }

    private static String generations(List<GenerationInfo> generations, long served) {
        return table(
                "Generations",
                "<th>Generation<th>Snapshot<th>From block<th>State",
                generations.reversed().stream()
                        .map(one -> "<tr><th scope=\"row\">%d<td>%s<td>%d<td>%s%s"
                                .formatted(
                                        one.getGeneration(),
                                        text(one.getSnapshot()),
                                        one.getBaseEpoch().getBlockNumber(),
                                        one.getState() == GenerationInfo.State.SERVING && one.getGeneration() < served
                                                ? "earlier"
                                                : word(one.getState()),
                                        one.getProblem().isEmpty() ? "" : ": " + text(one.getProblem())))
                        .toList());
    }

    private static String blocks(List<TakenBlock> blocks, boolean leads) {
        // What a former leader remembers is old.
        return blocks.isEmpty() || !leads
                ? "<h2>Last blocks</h2><p class=\"quiet\">"
                        + (leads ? "None since startup." : "The leader's page shows them.") + "</p>"
                : table(
                        "Last blocks",
                        "<th>Block<th>Applied (UTC)<th>Took<th>Generation",
                        blocks.stream()
                                .map(block -> "<tr><th scope=\"row\">%d<td><time>%s</time><td>%d&nbsp;ms<td>%d"
                                        .formatted(
                                                block.number(),
                                                LivePage.time(block.at()),
                                                block.took().toMillis(),
                                                block.generation()))
                                .toList());
    }

    private static String table(String title, String heads, List<String> rows) {
        return rows.isEmpty()
                ? "<h2>" + title + "</h2><p>None.</p>"
                : "<h2>" + title + "</h2><div class=\"wide\" tabindex=\"0\" role=\"region\" aria-label=\"" + title
                        + "\"><table><thead><tr>" + heads.replace("<th>", "<th scope=\"col\">") + "<tbody>"
                        + String.join("", rows) + "</table></div>";
    }

    /** Returns a constant's name as people write it. */
    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String text(String any) {
        return HtmlEscapers.htmlEscaper().escape(any);
    }
}
