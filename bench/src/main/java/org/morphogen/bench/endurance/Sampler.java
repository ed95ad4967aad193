package org.morphogen.bench.endurance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.bench.measure.LoggedDeltas;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.party.process.ChildProcess;

/** Collects the samples of a run. Not thread-safe. */
final class Sampler {
    private final InstrumentedLauncher launcher;
    private final Path nodeData;
    private final Map<String, ProcessMeter> meters = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final long beginNanos = System.nanoTime();
    private final LoggedDeltas deltas = new LoggedDeltas();

    Sampler(InstrumentedLauncher launcher, LocalParty party) {
        this.launcher = launcher;
        this.nodeData = party.nodeData(0);
        add(Outcome.ZOOKEEPER, party.zooKeeperProcess().orElseThrow(), party.zooKeeperData());
        add("coordinator", party.coordinatorProcess().orElseThrow(), party.snapshots());
        add(Outcome.NODE, party.nodeProcess(0).orElseThrow(), nodeData);
    }

    void add(String name, ChildProcess process, Path folder) {
        meters.put(name, new ProcessMeter(process.pid(), folder, launcher.collectorLog(process.pid())));
    }

    void watchDisks() {
        meters.values().forEach(ProcessMeter::watchDisk);
        deltas.watch(nodeData);
    }

    void sample(long blocks) throws IOException, InterruptedException {
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        watchDisks();
        Map<String, Sample.Footprint> footprints = new LinkedHashMap<>();
        for (Map.Entry<String, ProcessMeter> meter : meters.entrySet()) {
            Path histogram = launcher.script().resolveSibling("heap-" + meter.getKey() + "-" + blocks + ".txt");
            footprints.put(meter.getKey(), meter.getValue().sample(histogram));
        }
        samples.add(new Sample(blocks, seconds, deltas.bytes(), footprints));
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }
}
