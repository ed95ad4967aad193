package org.morphogen.coordinator.cluster.leadership;

/**
 * A term in which this coordinator leads its party.
 *
 * @param number grows with every new leader; every command to a node carries it
 * @param fence version of the znode that contains the newest term; it changes when another leader takes a term, and
 *     then writes in the old term fail
 */
public record LeaderTerm(long number, int fence) {}
