/** What a build tells about its progress. */
@NullMarked
package org.morphogen.coordinator.building.progress;

import org.jspecify.annotations.NullMarked;
