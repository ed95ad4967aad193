package org.morphogen.party.recovery;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.HostEndpoint;
import org.morphogen.coordinator.cluster.otherparty.HostProof;
import org.morphogen.party.member.MemberFolder;
import org.morphogen.party.member.Roster;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.HostStatement;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.runtime.disk.ChecksummedFile;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.PemFiles;

/**
 * Signs which machines are members, for this machine's coordinator to tell the other party.
 *
 * @param certificate the file with the certificate of the public port; empty without TLS
 */
record OwnHosts(MemberFolder member, Path snapshots, Optional<Path> certificate) {

    /** Writes the statement if it has changed or is damaged. */
    void state(Roster roster, Member self) throws IOException {
        HostStatement statement = HostStatement.newBuilder()
                .setList(HostList.newBuilder()
                        .addAllHosts(roster.coordinators().stream()
                                .map(OwnHosts::host)
                                .toList())
                        .addAllRemoved(removed(roster)))
                .setAddress(host(self).getAddress())
                .setTlsKeySha256(certificate
                        .filter(Files::exists)
                        .map(file -> HostProof.tlsKey(
                                PemFiles.certificates("--certificate", file).getFirst()))
                        .orElse(ByteString.EMPTY))
                .build();
        Path file = HostEndpoint.statementIn(snapshots);
        if (!HostEndpoint.read(file).getStatement().equals(statement.toByteString())) {
            ChecksummedFile.write(
                    file, HostProof.sign(statement, member.signingKey()).toByteArray());
        }
    }

    /**
     * The other party never readmits these, so a removal counts only once it cannot be undone. Each machine may still have
     * certificates for all its names.
     */
    static List<PartyHost> removed(Roster roster) {
        return roster.record().getRemovedList().stream()
                .flatMap(machine -> Stream.concat(Stream.of(machine.getName()), machine.getFormerNamesList().stream())
                        .map(name -> host(machine.toBuilder().setName(name).build())))
                .distinct()
                .toList();
    }

    private static PartyHost host(Member machine) {
        try {
            return PartyHost.newBuilder()
                    .setAddress(PartyName.parse(machine.getName()).endpoint().toString())
                    .setKey(ByteString.copyFrom(CertificateFactory.getInstance("X.509")
                            .generateCertificate(machine.getCa().newInput())
                            .getPublicKey()
                            .getEncoded()))
                    .build();
        } catch (CertificateException e) {
            throw new IllegalStateException("The roster has a malformed CA", e);
        }
    }
}
