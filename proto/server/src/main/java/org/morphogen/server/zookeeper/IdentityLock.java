package org.morphogen.server.zookeeper;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.morphogen.server.zookeeper.IdentityClaims.Claim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets only coordinators and nodes change the records, in a cluster with TLS and without a password. An ACL cannot name a role,
 * so it lists their certificates' subjects. A new server shows its certificate, and any listed one adds it. The records are
 * locked only once every registered server has shown one, which those of 0.8.0 do not.
 */
final class IdentityLock implements RecordLock {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityLock.class);

    /** A server may have created a record just before it learned of the present ACL. */
    private static final int STEPS_PER_SWEEP = 30;

    private final RecordTree records;
    private final IdentityClaims claims;
    private final RecordAcl acl;
    private final Set<String> warned = new HashSet<>();
    private Set<String> swept = Set.of();
    private long steps;
    private boolean wasRefused;

    IdentityLock(RecordTree records, IdentityClaims claims, RecordAcl acl) {
        this.records = records;
        this.claims = claims;
        this.acl = acl;
    }

    @Override
    public void step() throws Exception {
        Optional<Set<String>> listed =
                records.rootAcl().filter(IdentityLock::isLocked).map(IdentityLock::servers);
        acl.set(listed.map(servers -> aclOf(servers, Perms.READ)).orElse(ZooDefs.Ids.OPEN_ACL_UNSAFE));
        List<Claim> shown = claims.read();
        Optional<String> own = claims.ownSubject().filter(IdentityClaims::isServer);
        if (own.isEmpty()) {
            warnOnce(
                    "ZooKeeper does not know this process by a certificate with OU=coordinator or OU=node. Issue one as zookeeper.keyStore, or protect the records with zookeeper.passwordFile.");
            return;
        }
        if (listed.isPresent() && !listed.get().contains(own.get())) {
            wasRefused = true;
            warnOnce("ZooKeeper's records do not list " + own.get()
                    + " yet. Any running server that they list will add it.");
        } else if (wasRefused) {
            wasRefused = false;
            claims.renewSession();
            return;
        }
        if (claims.show() && shown.stream().noneMatch(claim -> claim.subject().equals(own.get()))) {
            warnOnce(
                    "zookeeper.trustStore lacks the CA of zookeeper.keyStore, so servers cannot admit each other to the records. Add it, or protect them with zookeeper.passwordFile.");
        }
        if (!wasRefused && (listed.isPresent() || records.settle(registration -> hasShown(registration, shown)))) {
            lock(Sets.union(
                            listed.orElse(Set.of()),
                            shown.stream().map(Claim::subject).collect(Collectors.toSet()))
                    .immutableCopy());
        }
    }

    private static boolean hasShown(RecordTree.Znode registration, List<Claim> shown) {
        return shown.stream()
                .anyMatch(claim -> claim.session() == registration.stat().getEphemeralOwner());
    }

    /** Only ever adds servers, so that two which do this at once undo nothing. */
    private void lock(Set<String> servers) throws Exception {
        boolean isNew = !servers.equals(swept);
        if (isNew || ++steps % STEPS_PER_SWEEP == 0) {
            acl.set(aclOf(servers, Perms.READ));
            records.change(claims.parent(), old -> aclOf(Sets.union(servers, servers(old)), Perms.READ | Perms.CREATE));
            records.changeAll(old -> aclOf(Sets.union(servers, servers(old)), Perms.READ));
            swept = servers;
        }
        if (isNew) {
            LOG.info("Only the {} certificates of this party's servers may change ZooKeeper's records", servers.size());
        }
    }

    private static boolean isLocked(List<ACL> acl) {
        return acl.stream()
                .noneMatch(
                        entry -> entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE) && entry.getPerms() != Perms.READ);
    }

    private static Set<String> servers(List<ACL> acl) {
        return acl.stream()
                .map(ACL::getId)
                .filter(id -> id.getScheme().equals(IdentityClaims.SCHEME) && IdentityClaims.isServer(id.getId()))
                .map(Id::getId)
                .collect(Collectors.toSet());
    }

    private static List<ACL> aclOf(Set<String> servers, int ofOthers) {
        List<ACL> acl = new ArrayList<>(List.of(new ACL(ofOthers, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
        servers.stream()
                .sorted()
                .forEach(subject -> acl.add(new ACL(Perms.ALL, new Id(IdentityClaims.SCHEME, subject))));
        return acl;
    }

    private void warnOnce(String text) {
        if (warned.add(text)) {
            LOG.warn(text);
        }
    }
}
