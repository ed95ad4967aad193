/** What a party starts from: its options and its folder, and whether its machine and execution clients suffice. */
@NullMarked
package org.morphogen.party.settings;

import org.jspecify.annotations.NullMarked;
