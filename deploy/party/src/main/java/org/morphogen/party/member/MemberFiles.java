package org.morphogen.party.member;

import java.nio.file.Path;

/**
 * The files of a party's folder that its membership uses.
 *
 * @param otherJoinToken where the coordinator keeps the token that the other party has handed over
 */
public record MemberFiles(MemberFolder member, Path zooKeeper, Path joinToken, Path otherJoinToken) {
    /** Returns the file whose token stands for a certificate while the party has no members. */
    public Path adminToken() {
        return member.root().resolveSibling("admin-token");
    }

    /** Returns the file with the password that this machine's ZooKeeper demands of every session. */
    public Path zooKeeperPassword() {
        return member.root().resolveSibling("zookeeper-password");
    }
}
