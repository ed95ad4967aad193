package org.morphogen.party.member;

import java.nio.file.Path;

/**
 * The files of a party's folder that its membership uses.
 *
 * @param otherJoinToken where the coordinator keeps the token that the other party has handed over
 */
public record MemberFiles(MemberFolder member, Path zooKeeper, Path joinToken, Path otherJoinToken) {}
