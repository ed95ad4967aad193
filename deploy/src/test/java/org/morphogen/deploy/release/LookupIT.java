package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.settings.SettingsFile;

/** The quick tier's test with real processes. For one cluster, making the start-up caches would not pay. */
@Tag("quick")
class LookupIT {
    private static final Path LAUNCHER = Path.of("..", "morphogen");

    @TempDir
    private Path folder;

    @Test
    void anAccountIsReadWithItsProofFromTwoParties() throws Exception {
        SmallChain chain = new SmallChain(0);
        try (LocalCluster cluster = SmallParties.serve(chain, LAUNCHER, folder)) {
            ClientSettings settings = SettingsFile.load(cluster.clientSettings(), ClientSettings.class);
            try (MorphogenClient client = MorphogenClient.connect(settings, chain::stateRoot, (_, _, _) -> {})) {
                assertThat(client.account(Address.parse(SmallChain.CONTRACT)).balance())
                        .isEqualTo(BigInteger.TEN);
            }
        }
    }
}
