package org.morphogen.gateway.blocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

class BlockStoreTest {
    private final FakeChain node = new FakeChain(700);
    private final Upstream upstream = new Upstream(node, Duration.ZERO);

    private HeaderChain chain(HeaderChain.Anchors anchors) {
        HeaderChain chain = new HeaderChain(Optional.of(upstream), anchors);
        node.window().forEach(block -> chain.add(node.header(block.number())));
        return chain;
    }

    private List<String> requestsFor(long number) throws InterruptedException {
        BlockStore store = new BlockStore(chain(_ -> Optional.empty()), upstream, 256);
        assertThat(store.block(node.newest(), number).header()).isEqualTo(node.header(number));
        return node.takeRequests();
    }

    @Test
    void allBlocksOfARangeCauseTheSameRequests() throws InterruptedException {
        assertThat(requestsFor(576)).isEqualTo(requestsFor(601)).isEqualTo(requestsFor(639));
        assertThat(requestsFor(640)).isEqualTo(requestsFor(696)).isNotEqualTo(requestsFor(639));
        assertThat(requestsFor(700)).hasSize(1);
    }

    @Test
    void theNewestRangeOutlastsAWalkThroughOlderOnes() throws InterruptedException {
        BlockStore store = new BlockStore(chain(_ -> Optional.empty()), upstream, 256);
        for (BlockRange range : new BlockRange(0, 700).pieces().reversed()) {
            assertThat(store.find(node.newest(), range, Bytes32.ZERO)).isEmpty();
        }
        node.takeRequests();

        assertThat(store.block(node.newest(), 641).header()).isEqualTo(node.header(641));
        assertThat(node.takeRequests()).isEmpty();
    }

    @Test
    void aSourceOfHeadersSparesTheWalkAndLiftsTheLimit() throws InterruptedException {
        HeaderChain anchored =
                chain(number -> Optional.of(node.header(number).block().hash()));

        assertThat(chain(_ -> Optional.empty()).reaches(node.newest(), 5, 100)).isFalse();
        assertThat(anchored.reaches(node.newest(), 5, 100)).isTrue();
        assertThat(anchored.header(node.newest(), 5)).isEqualTo(node.header(5));
        assertThat(node.takeRequests()).hasSize(BlockRange.ALIGNED);
    }

    @Test
    void anUpstreamOnAnotherBranchIsNotBelieved() {
        FakeChain other = new FakeChain(650).grow(50, "0x01");
        HeaderChain chain = new HeaderChain(Optional.of(new Upstream(other, Duration.ZERO)), _ -> Optional.empty());
        chain.add(node.header(700));

        assertThatThrownBy(() -> chain.header(node.newest(), 690))
                .isInstanceOfSatisfying(
                        RpcError.class, e -> assertThat(e.text()).contains("does not have block 699"));
    }
}
