/** Keeps snapshots outside of a party's machines: in a folder, or in an S3-compatible object store. */
@NullMarked
package org.morphogen.coordinator.store;

import org.jspecify.annotations.NullMarked;
