package org.morphogen.gateway.helios;

import java.net.URI;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * Where the Helios light client syncs from.
 *
 * @param consensus a consensus client with the light client API
 * @param checkpoint a recent finalized checkpoint root to sync from. If empty, the gateway uses its last saved
 *     checkpoint, or else asks the consensus client for a checkpoint
 */
public record HeliosSettings(URI consensus, Optional<Bytes32> checkpoint) {}
