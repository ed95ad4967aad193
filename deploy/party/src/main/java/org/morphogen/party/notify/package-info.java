/** Tells the operator of a party's outages, recoveries and warnings, through a webhook. */
@NullMarked
package org.morphogen.party.notify;

import org.jspecify.annotations.NullMarked;
