package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class OwnNameResolverTest {
    @Test
    void theProgramLooksUpEveryNameButItsOwn() throws UnknownHostException {
        assertThatThrownBy(InetAddress::getLocalHost).hasMessageContaining("does not look up the machine's own name");
        assertThat(InetAddress.getByName("localhost").isLoopbackAddress()).isTrue();
    }
}
