package org.morphogen.bench.wallet;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.bench.measure.Goal;
import org.morphogen.failure.FailureReason;

/** What a wallet does. Tokens are listed, and the gateway has read its list, unless the text says otherwise. */
public enum Journey {
    FIRST_START("listed", "list", "a list of 1,000 at the first start ever", Goals.noLookup(18, 15)),
    LATER_START("listed", "list", "a list of 1,000 at a later start", Goals.noLookup(10, 6)),
    PORTFOLIO("listed", "portfolio", "3 x 20 tokens by Multicall3", Goals.of(4, 14, 10)),
    PORTFOLIO_AGAIN("listed", "portfolio", "3 x 20 again, all changed", Goals.noLookup(0, 0.3)),
    CHECKER("listed", "checker", "200 tokens by checker", Goals.of(5, 25, 10)),
    CHECKER_AGAIN("listed", "checker", "200 by checker again, all changed", Goals.noLookup(0, 0.6)),
    MULTICALL("listed", "multicall", "200 tokens by Multicall3", Goals.of(5, 25, 10)),
    MULTICALL_AGAIN("listed", "multicall", "200 by Multicall3 again, all changed", Goals.noLookup(0, 0.6)),
    LENS("listed", "lens", "200 tokens, deployless", Goals.of(5, 25, 10)),
    LENS_AGAIN("listed", "lens", "200 deployless again, all changed", Goals.noLookup(0, 0.6)),
    UNCUT("libraries", "cut", "200 tokens in one request", Goals.NONE),
    VIEM("libraries", "cut", "200 tokens by viem's default multicall", Goals.of(6, 0, 7)),
    NAMING_LENS("libraries", "cut", "200 tokens by a lens with symbols and names", Goals.of(6, 0, 7)),
    ONE_OTHER(
            "libraries",
            "one-other",
            "20 listed tokens and 1 other behind a proxy, by viem",
            Goals.of(0, 8.5, 9).depth(12, 3.3)),
    LISTED_PART("libraries", "mixed", "195 listed tokens by Multicall3", Goals.NONE),
    OTHER_PART(
            "libraries",
            "mixed",
            "5 other tokens by Multicall3",
            Goals.of(0, 5, 0).depth(20, 4.4)),
    MIXED("libraries", "mixed", "195 listed and 5 others by Multicall3", Goals.NONE),
    MIXED_BY_VIEM("libraries", "mixed", "195 listed and 5 others by viem", Goals.NONE),
    SINGLES("libraries", "singles", "a batch of 100 single balanceOf calls", Goals.NONE),
    RELOAD("libraries", "reload", "200 tokens after a restart, ten blocks later", Goals.noLookup(0, 0)),
    THOUSAND("listed", "thousand", "1,000 tokens by checker", Goals.of(14, 85, 18)),
    THOUSAND_AGAIN("listed", "thousand", "1,000 again, all changed", Goals.noLookup(0, 3)),
    NONCE(
            "listed",
            "nonce",
            "a nonce and an estimate",
            Goals.of(0, 4.3, 0).depth(2, 1.1).with(Figure.WAVES, 1)),
    NONCE_BESIDE("listed", "nonce", "the same while 1,000 tokens load", Goals.of(0, 0, 10)),
    QUOTE("listed", "quote", "a Uniswap V3 quote", Goals.of(11, 11, 0)),
    TOKEN("dapps", "token", "a token that is not listed", Goals.of(0, 5, 0).depth(5, 1.1)),
    PROXY("dapps", "token", "such a token behind a proxy", Goals.of(0, 5, 0).depth(10, 2.2)),
    BEACON("dapps", "token", "such a token behind a beacon", Goals.of(0, 5, 0).depth(15, 3.3)),
    SWAP("dapps", "swap", "the estimate of a Uniswap V2 swap", Goals.onMainnet(0, 0, 0)),
    UNLISTED_QUOTE("dapps", "unlisted-quote", "the quote with its pool not listed", Goals.onMainnet(0, 0, 0)),
    TWO_POOL_QUOTE("dapps", "two-pools", "a quote through two such pools", Goals.onMainnet(18, 13, 11.5)),
    SAFE("dapps", "safe", "the estimate of a Safe's execution", Goals.onMainnet(8, 5.5, 4.7)),
    WITHDRAW("dapps", "withdraw", "the estimate of Aave's withdraw", Goals.onMainnet(30, 22, 18)),
    BORROW("dapps", "borrow", "the estimate of Aave's borrow", Goals.onMainnet(30, 22, 17)),
    BORROW_AGAIN("dapps", "borrow", "the borrow again after a restart", Goals.onMainnet(5, 12, 5)),
    AAVE_PAGE("dapps", "aave-page", "Aave's page with 8 reserves", Goals.onMainnet(48, 58, 33)),
    AAVE_PAGE_AGAIN("dapps", "aave-page", "the page again after a restart", Goals.onMainnet(9, 27, 13)),
    UNLISTED("unlisted", "unlisted-200", "200 tokens that are not listed, by checker", Goals.of(60, 200, 0)),
    /** Takes many minutes, so only its own name picks it. */
    UNLISTED_THOUSAND("unlisted-1000", "unlisted-1000", "1,000 tokens that are not listed, by checker", Goals.NONE),
    BATCH("plain", "batch", "a batch of 60 eth_getStorageAt", Goals.of(12, 0, 0)),
    BALANCE("plain", "balance", "one balance", Goals.of(2.5, 0, 0)),
    NEW_NETWORK("plain", "network", "one balance right after a silent change of network", Goals.of(0, 0, 15)),
    DISTURBED("plain", "disturbed", "one balance beside 100 bad requests a second", Goals.NONE),
    COVER_MINUTE("cover", "cover", "an idle minute with --cover 6", Goals.NONE),
    COVER_PORTFOLIO("cover", "cover", "3 x 20 tokens by Multicall3 with --cover 6", Goals.NONE),
    COVER_NONCE("cover", "cover", "a nonce and an estimate with --cover 6", Goals.NONE),
    EVM_THOUSAND("evm", "evm", "1,000 tokens of a list of 2,000", Goals.NONE),
    EVM_TWO_THOUSAND("evm", "evm", "2,000 tokens of that list", Goals.NONE),
    REFRESH("session", "session", "the session's refreshes of 3 x 20, all changed", Goals.NONE),
    SESSION("session", "session", "the session", Goals.NONE);

    private static final String ALL = "all";

    private final String group;
    private final String option;
    private final String text;

    @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
    private final Goals goals;

    /**
     * The most that a journey should take.
     *
     * @param passes on loopback
     * @param seconds on {@link Line#HOME}
     * @param figures those that get a row of their own
     */
    public record Goals(
            boolean allowLookups,
            Optional<Goal> passes,
            Optional<Goal> megabytes,
            Optional<Goal> seconds,
            Map<Figure, Optional<Goal>> figures) {
        static final Goals NONE = of(0, 0, 0);

        /** 0 stands for no goal. */
        static Goals of(double passes, double megabytes, double seconds) {
            return new Goals(true, atMost(passes), atMost(megabytes), atMost(seconds), Map.of());
        }

        static Goals noLookup(double megabytes, double seconds) {
            return new Goals(false, Optional.empty(), atMost(megabytes), atMost(seconds), Map.of());
        }

        static Goals onMainnet(double waves, double megabytes, double seconds) {
            return NONE.with(Figure.WAVES, waves)
                    .with(Figure.MAINNET_BYTES, megabytes)
                    .with(Figure.MAINNET_TIME, seconds);
        }

        Goals depth(double roundTrips, double scans) {
            return with(Figure.ROUND_TRIPS, roundTrips).with(Figure.SCANS, scans);
        }

        Goals with(Figure figure, double max) {
            Map<Figure, Optional<Goal>> more = new TreeMap<>(figures);
            more.put(figure, atMost(max));
            return new Goals(allowLookups, passes, megabytes, seconds, Collections.unmodifiableMap(more));
        }

        private static Optional<Goal> atMost(double value) {
            return value == 0 ? Optional.empty() : Optional.of(Goal.atMost(value));
        }
    }

    /** Journeys that build on each other have the same {@code option}. */
    Journey(String group, String option, String text, Goals goals) {
        this.group = group;
        this.option = option;
        this.text = text;
        this.goals = goals;
    }

    /** Returns the journeys with these names or in these groups. */
    public static Set<Journey> named(List<String> names) {
        Set<Journey> found = EnumSet.noneOf(Journey.class);
        for (String name : names) {
            List<Journey> some =
                    Stream.of(values()).filter(one -> one.isNamed(name)).toList();
            if (some.isEmpty()) {
                throw FailureReason.SETTINGS_INVALID.because("--journeys: unknown journey \"" + name
                        + "\"; choose from "
                        + Stream.of(values())
                                .flatMap(one -> Stream.of(ALL, one.group, one.option))
                                .distinct()
                                .collect(Collectors.joining(", "))
                        + ".");
            }
            found.addAll(some);
        }
        return found;
    }

    private boolean isNamed(String name) {
        return name.equals(option) || name.equals(group) || (name.equals(ALL) && this != UNLISTED_THOUSAND);
    }

    /** Returns the journeys that read the same balances in the kindest way; their bytes together are this one's baseline. */
    public List<Journey> parts() {
        return switch (this) {
            case VIEM, NAMING_LENS -> List.of(UNCUT);
            case MIXED, MIXED_BY_VIEM -> List.of(LISTED_PART, OTHER_PART);
            default -> List.of();
        };
    }

    public String text() {
        return text;
    }

    public Goals goals() {
        return goals;
    }
}
