/** Tries what a server's settings rely on: certificates, ZooKeeper and the other party. */
@NullMarked
package org.morphogen.deploy.check;

import org.jspecify.annotations.NullMarked;
