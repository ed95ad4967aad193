/** How a server divides its room and its time among callers. Nothing here sees what they ask for, only how much. */
@NullMarked
package org.morphogen.server.fairness;

import org.jspecify.annotations.NullMarked;
