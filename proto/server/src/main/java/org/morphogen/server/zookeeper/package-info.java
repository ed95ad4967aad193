/** A party's data in ZooKeeper: paths, records, and the connection. */
@NullMarked
package org.morphogen.server.zookeeper;

import org.jspecify.annotations.NullMarked;
