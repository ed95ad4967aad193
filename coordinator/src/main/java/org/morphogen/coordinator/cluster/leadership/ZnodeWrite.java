package org.morphogen.coordinator.cluster.leadership;

import com.google.protobuf.ByteString;

/** A change of one znode, as a part of a transaction in ZooKeeper. */
public sealed interface ZnodeWrite {
    String path();

    /** Returns the size of the znode's path and new contents in bytes. */
    default int bytesSent() {
        return path().length()
                + switch (this) {
                    case Create create -> create.bytes().size();
                    case Update update -> update.bytes().size();
                    case Delete _ -> 0;
                };
    }

    /** Creates a znode that does not exist yet. */
    record Create(String path, ByteString bytes) implements ZnodeWrite {}

    /** Changes an existing znode. */
    record Update(String path, ByteString bytes) implements ZnodeWrite {}

    /** Deletes an existing znode. */
    record Delete(String path) implements ZnodeWrite {}

    /** Creates a znode that does not exist yet. */
    static ZnodeWrite create(String path, byte[] bytes) {
        return new Create(path, ByteString.copyFrom(bytes));
    }

    /** Changes an existing znode. */
    static ZnodeWrite update(String path, byte[] bytes) {
        return new Update(path, ByteString.copyFrom(bytes));
    }

    /** Creates the znode, or changes it if it exists already. */
    static ZnodeWrite put(boolean exists, String path, byte[] bytes) {
        return exists ? update(path, bytes) : create(path, bytes);
    }
}
