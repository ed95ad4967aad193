package org.morphogen.server.zookeeper;

import java.util.List;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/** The ACL of the records that this process creates. Thread-safe. */
final class RecordAcl implements ACLProvider {
    private volatile List<ACL> acl;

    RecordAcl(ZooKeeperSettings settings) {
        this.acl = settings.passwordFile().isPresent() ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
    }

    void set(List<ACL> next) {
        acl = next;
    }

    @Override
    public List<ACL> getDefaultAcl() {
        return acl;
    }

    @Override
    public List<ACL> getAclForPath(String path) {
        return acl;
    }
}
