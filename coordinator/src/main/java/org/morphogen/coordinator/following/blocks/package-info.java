/** What coordinators serve of blocks, to all clients alike: headers, access lists, change lists, bodies and receipts. */
@NullMarked
package org.morphogen.coordinator.following.blocks;

import org.jspecify.annotations.NullMarked;
