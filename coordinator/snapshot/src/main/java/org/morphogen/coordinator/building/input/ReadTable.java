package org.morphogen.coordinator.building.input;

import org.morphogen.hash.Bytes32;

/**
 * What reading a table's input has found.
 *
 * @param keys number of entries
 * @param sha256 hash of the unpacked input
 */
public record ReadTable(long keys, Bytes32 sha256) {}
