package org.morphogen.party.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.transport.Endpoint;

class FreePortsTest {
    /** Nothing listens on the ports yet, as while the processes of several clusters start. */
    @Test
    void clustersBesideEachOtherGetDifferentOnes() {
        List<FreePorts> clusters = new ArrayList<>();
        List<Endpoint> given = new ArrayList<>();
        try {
            for (int cluster = 0; cluster < 20; cluster++) {
                FreePorts ports = new FreePorts();
                clusters.add(ports);
                for (int i = 0; i < 30; i++) {
                    given.add(ports.next());
                }
            }
            assertThat(given).doesNotHaveDuplicates();
        } finally {
            clusters.forEach(FreePorts::close);
        }
    }
}
