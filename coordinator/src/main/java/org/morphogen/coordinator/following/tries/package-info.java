/**
 * Applies a block to the tries of accounts and storage: reads the pieces that it changes from tables, and finds out what
 * they are afterwards.
 */
@NullMarked
package org.morphogen.coordinator.following.tries;

import org.jspecify.annotations.NullMarked;
