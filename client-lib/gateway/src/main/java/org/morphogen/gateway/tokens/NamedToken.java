package org.morphogen.gateway.tokens;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.BalanceMapping;
import org.morphogen.client.tokens.BalanceMapping.Language;
import org.morphogen.client.tokens.Token;
import org.morphogen.failure.FailureReason;

/**
 * A token as the command line names it.
 *
 * @param name its usual name, or its contract
 * @param decimals how many digits of a balance stand behind the point
 */
public record NamedToken(String name, Token token, int decimals) {
    private static final Pattern BY_CONTRACT = Pattern.compile("(0x[0-9a-fA-F]{40}):(\\d{1,18})(:vyper)?");

    /** Returns the most used tokens of mainnet. Where they keep balances was not checked against the chain. */
    public static List<NamedToken> known() {
        try (InputStream in = Objects.requireNonNull(NamedToken.class.getResourceAsStream("tokens.csv"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .skip(1)
                    .map(line -> ofLine(line.split(",", -1)))
                    .toList();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("This program's own list of tokens cannot be read.")
                    .causedBy(e);
        }
    }

    private static NamedToken ofLine(String[] cells) {
        BalanceMapping balances = new BalanceMapping(Long.parseLong(cells[2]), Language.valueOf(cells[3]));
        return new NamedToken(cells[0], new Token(Address.parse(cells[1]), balances), Integer.parseInt(cells[4]));
    }

    /** Returns a known token by its name, or any by CONTRACT:SLOT, with :vyper behind it for contracts in Vyper. */
    public static NamedToken parse(String text) {
        Matcher parts = BY_CONTRACT.matcher(text);
        if (parts.matches()) {
            Language language = parts.group(3) == null ? Language.SOLIDITY : Language.VYPER;
            BalanceMapping balances = new BalanceMapping(Long.parseLong(parts.group(2)), language);
            return new NamedToken(parts.group(1), new Token(Address.parseStrict(parts.group(1)), balances), 0);
        }
        List<NamedToken> known = known();
        return known.stream()
                .filter(token -> token.name().equals(text.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because("--token: give "
                        + known.stream().map(NamedToken::name).collect(Collectors.joining(", "))
                        + ", or CONTRACT:SLOT as 'morphogen tokens find' prints it."));
    }

    /** Returns a balance as people write it. */
    public String amount(BigInteger balance) {
        BigDecimal amount = new BigDecimal(balance, decimals).stripTrailingZeros();
        return amount.toPlainString();
    }

    /** Omits the token, since it is what is looked up. */
    @Override
    public String toString() {
        return "NamedToken[hidden]";
    }
}
