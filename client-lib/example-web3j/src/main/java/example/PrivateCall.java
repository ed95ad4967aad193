package example;

import java.io.IOException;
import java.time.Duration;
import okhttp3.OkHttpClient;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.DefaultBlockParameterName;
import org.web3j.protocol.core.Response;
import org.web3j.protocol.core.methods.request.Transaction;
import org.web3j.protocol.http.HttpService;

/** Prints a contract's balance and a call's result: java example.PrivateCall http://127.0.0.1:8545 0xCONTRACT 0xDATA */
public final class PrivateCall {
    private PrivateCall() {}

    public static void main(String[] arguments) throws IOException {
        String url = arguments[0];
        String contract = arguments[1];
        String data = arguments[2];

        OkHttpClient http = new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(2)).build();
        Web3j web3j = Web3j.build(new HttpService(url, http));
        var latest = DefaultBlockParameterName.LATEST;
        var balance = web3j.ethGetBalance(contract, latest).send();
        var call = web3j.ethCall(Transaction.createEthCallTransaction(null, contract, data), latest).send();

        System.out.println(checked(balance).getBalance() + " wei; the call returns " + checked(call).getValue());
        web3j.shutdown();
    }

    private static <T extends Response<?>> T checked(T response) throws IOException {
        if (response.hasError()) {
            throw new IOException(response.getError().getMessage());
        }
        return response;
    }
}
