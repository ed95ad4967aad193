/** A party's one public port: a reverse proxy before the ports that coordinator and node have for clients. */
@NullMarked
package org.morphogen.party.ingress;

import org.jspecify.annotations.NullMarked;
