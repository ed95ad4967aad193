/** Makes several machines one party: their roster, enrolment, certificates and ZooKeeper ensemble. */
@NullMarked
package org.morphogen.party.member;

import org.jspecify.annotations.NullMarked;
