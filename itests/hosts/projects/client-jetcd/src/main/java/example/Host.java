package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;

/** Reads with jetcd what Quoin's client has written. */
public class Host {
    public static void main(String[] arguments) throws Exception {
        try (Client jetcd = Client.builder()
                .endpoints(arguments[0])
                .user(bytes("root"))
                .password(bytes("secret"))
                .build()) {
            jetcd.getKVClient().delete(bytes("pear")).get();
            ClientCheck.main();
            System.out.println("jetcd read: "
                    + jetcd.getKVClient()
                            .get(bytes("pear"))
                            .get()
                            .getKvs()
                            .get(0)
                            .getValue());
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
