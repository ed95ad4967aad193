package org.morphogen.coordinator.cluster.otherparty;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.transport.PartyName;

/** A party still knows the other one's hosts, removals and claims that an earlier release has stored. */
class EarlierReleaseTest {
    private static final Path RELEASES = Path.of("src/test/resources/releases");
    private static final PartyName NAMED = PartyName.parse("pir1.a.example");

    /** This version's file is read too, since no release before it has one. */
    @Test
    void removedMachinesStayOut(@TempDir Path folder) throws IOException {
        List<Path> records = new ArrayList<>(List.of(store(folder.resolve("own"))));
        try (DirectoryStream<Path> recorded = Files.newDirectoryStream(RELEASES, "*-other-party-hosts")) {
            recorded.forEach(records::add);
        }
        for (Path record : records) {
            assertThat(OtherHosts.of(NAMED, new HostFile(record)).named())
                    .isEqualTo(PartyName.parse("pir2.a.example,pir3.a.example").endpoints());
        }
    }

    /** Records this version's file. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() {
        assertThat(store(RELEASES.resolve(System.getProperty("record.release") + "-other-party-hosts")))
                .exists();
    }

    private static Path store(Path file) {
        HostList list = HostList.newBuilder()
                .addAllHosts(List.of(host(2), host(3), host(4)))
                .addRemoved(host(1))
                .build();
        KnownHosts known = KnownHosts.of(NAMED.endpoints())
                .adopt(list)
                .hear(host(2), HostList.newBuilder().addRemoved(host(4)).build());
        new HostFile(file).write(known.record());
        return file;
    }

    private static PartyHost host(int number) {
        return PartyHost.newBuilder()
                .setAddress("pir" + number + ".a.example:443")
                .setKey(ByteString.copyFromUtf8("key " + number))
                .build();
    }
}
