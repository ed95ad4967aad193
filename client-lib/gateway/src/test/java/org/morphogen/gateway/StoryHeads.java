package org.morphogen.gateway;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.gateway.head.SignedHeads;
import org.morphogen.hash.Bytes32;

/** A story's light client, which does as the step {@code source} says. */
record StoryHeads(StoryChain chain, Supplier<String> source) implements SignedHeads {
    @Override
    public List<Bytes32> heads() {
        return problem().isPresent() ? List.of() : ancestry().limit(32).toList();
    }

    @Override
    public Optional<Bytes32> finalized() {
        return problem().isPresent() ? Optional.empty() : ancestry().limit(71).reduce((_, earlier) -> earlier);
    }

    private Stream<Bytes32> ancestry() {
        StoryChain.Block head =
                source.get().equals("honest") ? chain.tip().parent.orElseThrow() : chain.block(source.get());
        return head.andAncestors().map(block -> block.header.block().hash());
    }

    @Override
    public Optional<String> problem() {
        return Optional.of("The light client is " + source.get() + ".")
                .filter(_ -> hasHalted() || source.get().equals("away"));
    }

    @Override
    public boolean hasHalted() {
        return source.get().equals("halted");
    }

    @Override
    public List<String> warnings() {
        return List.of();
    }

    @Override
    public String authority() {
        return "the story's sync committee";
    }
}
