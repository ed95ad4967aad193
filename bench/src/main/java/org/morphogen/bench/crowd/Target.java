package org.morphogen.bench.crowd;

import java.util.List;
import org.morphogen.transport.Endpoint;

/** Where wallets reach the party that is measured. */
record Target(Endpoint coordinator, List<Endpoint> nodes) {}
