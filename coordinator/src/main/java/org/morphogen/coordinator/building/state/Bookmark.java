package org.morphogen.coordinator.building.state;

import org.morphogen.hash.Bytes32;

/**
 * A place between two entries of an export.
 *
 * @param beginning hash of the export's first mebibyte. That has the time of the export, so it tells exports apart that
 *     come through a pipe and have no name
 * @param bytes number of unpacked bytes before the place
 * @param entries number of entries before the place, with those that are no part of the state
 */
public record Bookmark(Bytes32 beginning, long bytes, long entries) {}
