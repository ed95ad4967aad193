package org.morphogen.coordinator.building.state;

import org.morphogen.hash.Bytes32;

/**
 * A place between two entries of an export.
 *
 * @param head hash of the export's head, which has the time of the export
 * @param bytes number of unpacked bytes before the place
 * @param entries number of entries before the place, with those that are no part of the state
 * @param checksum CRC-32C of the bytes before the place, if the export comes through a pipe. A file is known by its name,
 *     length and time instead
 */
public record Bookmark(Bytes32 head, long bytes, long entries, long checksum) {}
