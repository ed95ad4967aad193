package example;

import java.nio.file.Path;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.MorphogenException;
import org.morphogen.settings.SettingsFile;

/** Prints what an account has, without telling anybody which account it is: java example.PrivateBalance client.yaml 0x... */
public final class PrivateBalance {
    private PrivateBalance() {}

    public static void main(String[] arguments) {
        ClientSettings parties = SettingsFile.load(Path.of(arguments[0]), ClientSettings.class);
        try (MorphogenClient client = MorphogenClient.connect(parties)) {
            var account = client.account(Address.parseStrict(arguments[1]));
            System.out.println(account.balance() + " wei at block " + account.asOf().block().number());
        } catch (MorphogenException e) {
            System.err.println(e.explain());
            System.exit(1);
        }
    }
}
