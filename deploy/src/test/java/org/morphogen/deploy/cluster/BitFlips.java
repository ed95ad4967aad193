package org.morphogen.deploy.cluster;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gives a running node faults, through a {@link BitFlipAgent}. */
record BitFlips(Path file) {
    enum Fault {
        NONE,
        EVERY_ANSWER,
        ONE_IN_A_HUNDRED,
        SUBQUERIES,
        /** It cancels in the sum of two rows. */
        SAME_IN_EVERY_ROW,
        LEADERS_READS,
        /** Only the answers to coordinators, as a party that lies to the other one would. */
        AUDITS
    }

    /** @param folder where the agent's files get a folder of their own */
    static BitFlips attach(ProcessHandle node, Path folder) throws Exception {
        Path own = Files.createDirectories(folder.resolve("bit-flips-" + node.pid()));
        BitFlips flips = new BitFlips(own.resolve("fault"));
        if (Files.exists(flips.file)) {
            // A second agent would undo the flips of the first.
            return flips;
        }
        flips.set(Fault.NONE);
        VirtualMachine process = VirtualMachine.attach(Long.toString(node.pid()));
        try {
            process.loadAgent(AgentJar.write(BitFlipAgent.class, own).toString(), flips.file.toString());
        } finally {
            process.detach();
        }
        return flips;
    }

    void set(Fault fault) throws IOException {
        Files.writeString(file, fault.name());
    }
}
