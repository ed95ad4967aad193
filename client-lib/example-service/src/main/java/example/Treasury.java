package example;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.BalanceMapping;
import org.morphogen.client.tokens.BalanceMapping.Language;
import org.morphogen.client.tokens.Token;
import org.morphogen.wallet.Wallet;
import org.morphogen.wallet.WalletException;
import org.morphogen.wallet.watch.Change;
import org.morphogen.wallet.watch.Cursor;
import org.morphogen.wallet.watch.Item;
import org.morphogen.wallet.watch.Update;
import org.morphogen.wallet.web3j.MorphogenService;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.Hash;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.TransactionEncoder;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.DefaultBlockParameterName;
import org.web3j.protocol.core.Response;
import org.web3j.utils.Numeric;

/**
 * Watches one account's ether and tokens, and pays ether for each line "ID ADDRESS WEI" of its input. After a restart it
 * reports what it has missed, and pays no ID twice. It needs no Node.js.
 *
 * <pre>TREASURY_KEY=0x... java example.Treasury PARTY PARTY RELAY_URL FOLDER [TOKEN:SLOT...]</pre>
 */
public final class Treasury {
    /** Enough to create the payee's account. What a payment does not use is not charged. */
    private static final BigInteger GAS = BigInteger.valueOf(300_000);

    private static final Pattern TOKEN = Pattern.compile("(\\w+):(0x)?(\\p{XDigit}+)(:vyper)?(?::(\\d+))?");

    private final Wallet wallet;
    private final Web3j web3j;
    private final Credentials key;
    private final Path folder;

    private Treasury(Wallet wallet, Web3j web3j, Credentials key, Path folder) {
        this.wallet = wallet;
        this.web3j = web3j;
        this.key = key;
        this.folder = folder;
    }

    public static void main(String[] arguments) throws IOException {
        Credentials key = Credentials.create(System.getenv("TREASURY_KEY"));
        Path folder = Files.createDirectories(Path.of(arguments[3]));
        List<Token> tokens = List.of(arguments).subList(4, arguments.length).stream()
                .map(Treasury::token)
                .toList();

        // Unlike connect(), start() lets the service come up while a party is away. The watch begins once both answer.
        try (Wallet wallet = Wallet.builder(arguments[0], arguments[1])
                .relay(URI.create(arguments[2]))
                .folder(folder.resolve("wallet"))
                .start()) {
            printIfWaiting(wallet);
            Web3j web3j = Web3j.build(new MorphogenService(wallet));
            try {
                Treasury treasury = new Treasury(wallet, web3j, key, folder);
                treasury.watch(tokens);
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .lines()
                        .forEach(treasury::obey);
            } finally {
                web3j.shutdown();
            }
        }
    }

    private static void printIfWaiting(Wallet wallet) {
        try {
            wallet.blockNumber();
        } catch (WalletException e) {
            System.err.println("Waiting for the parties. " + e.getMessage());
        }
    }

    /** Reads CONTRACT:SLOT[:vyper][:BITS], which "morphogen tokens find" prints. */
    private static Token token(String text) {
        Matcher parts = TOKEN.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("A token must be CONTRACT:SLOT[:vyper][:BITS].");
        }
        BigInteger slot = new BigInteger(parts.group(3), parts.group(2) == null ? 10 : 16);
        Language language = parts.group(4) == null ? Language.SOLIDITY : Language.VYPER;
        int bits = parts.group(5) == null ? BalanceMapping.WORD_BITS : Integer.parseInt(parts.group(5));
        return new Token(Address.parse(parts.group(1)), new BalanceMapping(slot, language, bits));
    }

    private void watch(List<Token> tokens) throws IOException {
        Path file = folder.resolve("cursor");
        Optional<Cursor> cursor =
                Files.exists(file) ? Optional.of(Cursor.parse(Files.readString(file))) : Optional.empty();
        wallet.watch(Item.holdings(List.of(Address.parse(key.getAddress())), tokens), cursor, update -> {
            // A service with a database writes the changes and the cursor in one transaction.
            print(update);
            save(file, update.cursor().secretText().getBytes(StandardCharsets.UTF_8));
        });
    }

    private static void print(Update update) {
        for (Change change : update.changes()) {
            String asset = change.item() instanceof Item.TokenBalance balance
                    ? balance.token().contract().toChecksumHex()
                    : "ether";
            System.out.println(update.kind() + " " + update.block().number() + ": " + asset + " " + change.after());
        }
    }

    private void obey(String line) {
        if (!line.matches("\\w{1,64} 0x\\p{XDigit}{40} \\d{1,30}")) {
            System.out.println("A line must be: ID ADDRESS WEI");
            return;
        }
        String[] words = line.split(" ");
        try {
            System.out.println(words[0] + " is " + pay(words[0], words[1], new BigInteger(words[2])));
        } catch (WalletException e) {
            System.out.println(words[0] + " was not taken now: " + e.secretText());
        } catch (IOException e) {
            System.out.println(words[0] + " was not taken now: " + e.getMessage());
        }
    }

    /** Stores the transaction before it is sent, so that a repeated ID sends the same bytes. Returns its hash. */
    private String pay(String id, String payee, BigInteger wei) throws IOException {
        Path sent = folder.resolve("sent-" + id);
        Path unsent = folder.resolve("unsent-" + id);
        if (Files.notExists(sent)) {
            BigInteger nonce = wallet.nextNonce(Address.parse(key.getAddress()));
            if (Files.notExists(unsent)) {
                requireAllSent();
                save(unsent, sign(nonce, payee, wei));
            }
            byte[] signed = Files.readAllBytes(unsent);
            // A later nonce shows that an earlier run has sent it, and died before it could note that.
            if (TransactionDecoder.decode(Numeric.toHexString(signed))
                            .getNonce()
                            .compareTo(nonce)
                    >= 0) {
                wallet.send(signed);
            }
            Files.move(unsent, sent, StandardCopyOption.ATOMIC_MOVE);
        }
        return Numeric.toHexString(Hash.sha3(Files.readAllBytes(sent)));
    }

    /** Another payment would take the nonce of one that is not sent yet. */
    private void requireAllSent() throws IOException {
        try (DirectoryStream<Path> unsent = Files.newDirectoryStream(folder, "unsent-*")) {
            for (Path file : unsent) {
                throw new IOException("repeat the payment in " + file + " first, or delete that file to give it up");
            }
        }
    }

    private byte[] sign(BigInteger nonce, String payee, BigInteger wei) throws IOException {
        BigInteger tip = checked(web3j.ethMaxPriorityFeePerGas().send()).getMaxPriorityFeePerGas();
        BigInteger baseFee = checked(web3j.ethGetBlockByNumber(DefaultBlockParameterName.LATEST, false)
                        .send())
                .getBlock()
                .getBaseFeePerGas();
        BigInteger maxFee = baseFee.shiftLeft(1).add(tip);
        return TransactionEncoder.signMessage(
                RawTransaction.createEtherTransaction(wallet.chainId(), nonce, GAS, payee, wei, tip, maxFee), key);
    }

    private static <T extends Response<?>> T checked(T response) throws IOException {
        if (response.hasError()) {
            throw new IOException(response.getError().getMessage());
        }
        return response;
    }

    /** Leaves the old file or the new one, whenever the process dies. */
    private void save(Path file, byte[] bytes) throws IOException {
        Path next = Files.createTempFile(folder, "next-", "");
        Files.write(next, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
