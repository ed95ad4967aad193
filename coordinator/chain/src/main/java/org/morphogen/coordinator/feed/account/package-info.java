/** Accounts, storage slots and code, and the changes that a block makes to one of them. */
@NullMarked
package org.morphogen.coordinator.feed.account;

import org.jspecify.annotations.NullMarked;
