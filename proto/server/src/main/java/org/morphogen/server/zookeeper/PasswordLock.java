package org.morphogen.server.zookeeper;

import java.util.List;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts the records from before {@code zookeeper.passwordFile} under that password, once all servers have it. */
record PasswordLock(RecordTree records) implements RecordLock {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordLock.class);

    @Override
    public void step() throws Exception {
        if (records.rootAcl().filter(PasswordLock::admitsAnyone).isPresent()
                && records.settle(registration -> !admitsAnyone(registration.acl()))) {
            records.changeAll(acl -> admitsAnyone(acl) ? ZooDefs.Ids.CREATOR_ALL_ACL : acl);
            LOG.info("ZooKeeper's records now need the password");
        }
    }

    private static boolean admitsAnyone(List<ACL> acl) {
        return acl.stream().anyMatch(entry -> entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE));
    }
}
