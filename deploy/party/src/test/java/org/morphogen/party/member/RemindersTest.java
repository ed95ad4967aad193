package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.party.member.Rosters.machine;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.Reminder;

class RemindersTest {

    private final Roster later = Rosters.of(3);

    @TempDir
    private Path folder;

    @Test
    void aMachineBelievesOnlyItsOwnSealAndOnlyOfMachinesThatItHasForgotten() throws IOException {
        Reminders first = open("first");
        Reminders second = open("second");
        second.keep(machine(1), later, first.seal(later.record().toByteString()));
        Reminder kept = open("second").of(machine(1)).orElseThrow();

        first.accept(kept.toBuilder().setSeal(second.seal(kept.getRoster())).build(), Rosters.of(1));
        first.accept(
                kept.toBuilder()
                        .setRoster(Rosters.of(4).record().toByteString())
                        .build(),
                Rosters.of(1));
        first.accept(kept, later.without(machine(3)));
        assertThat(first.take()).isEmpty();

        first.accept(kept, Rosters.of(1));
        assertThat(first.take().map(Roster::record)).contains(later.record());
    }

    private Reminders open(String name) throws IOException {
        MemberFolder files = new MemberFolder(folder.resolve(name));
        var _ = files.ca();
        return new Reminders(files);
    }
}
