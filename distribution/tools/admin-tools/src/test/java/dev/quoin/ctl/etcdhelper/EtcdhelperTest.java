package dev.quoin.ctl.etcdhelper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdhelperTest {
    private static final ByteString NAMESPACE = ByteString.copyFrom(Base64.getDecoder()
            .decode(
                    "azhzAAoPCgJ2MRIJTmFtZXNwYWNlElwKQgoEdGVzdBIAGgAiACokYWM1YmJjOTQtNTkxZi0xMWVhLWJiOTQtNmM5MmJmM2I3NmI1MgA4AEIICJuf"
                            + "3fIFEAB6ABIMCgprdWJlcm5ldGVzGggKBkFjdGl2ZRoAIgA="));
    private static final String NAMESPACE_TEXT = """
            /v1, Kind=Namespace
            {
              "kind": "Namespace",
              "apiVersion": "v1",
              "metadata": {
                "name": "test",
                "uid": "ac5bbc94-591f-11ea-bb94-6c92bf3b76b5",
                "creationTimestamp": "2020-02-27T05:11:55Z"
              },
              "spec": {
                "finalizers": [
                  "kubernetes"
                ]
              },
              "status": {
                "phase": "Active"
              }
            }
            """;
    private static final String CUSTOM =
            "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Widget\",\"size\":1.50,\"none\":null}";

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    @Tag("ci")
    void listsGetsAndDumpsAcrossPages(@TempDir Path directory) throws IOException {
        SystemEtcd.assumeInstalled();
        try (Server etcd = SystemEtcd.start(directory, "--max-txn-ops=3000");
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            Map<String, ByteString> stored = new TreeMap<>();
            IntStream.range(0, 2101).forEach(i -> stored.put("/registry/widgets/" + i, Keys.of(CUSTOM)));
            stored.put("/registry/namespaces/test", NAMESPACE);
            stored.put("/registry/secrets/a", Keys.of("k8s:enc:aescbc:v1:key1:ciphertext"));
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            stored.forEach((key, value) -> txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(Keys.of(key))
                    .setValue(value));
            client.txn(txn.build()).join();

            assertThat(run(0, "-endpoint", etcd.endpoint(), "get", "/registry/namespaces/test"))
                    .isEqualTo(NAMESPACE_TEXT);
            assertThat(run(0, "--endpoint=" + etcd.endpoint(), "ls").lines())
                    .containsExactlyElementsOf(stored.keySet());
            assertThat(run(0, "-endpoint", etcd.endpoint(), "ls", "/registry/s"))
                    .isEqualTo("/registry/secrets/a\n");
            List<JsonElement> dump = JsonParser.parseString(run(0, "-endpoint", etcd.endpoint(), "dump"))
                    .getAsJsonArray()
                    .asList();
            stored.remove("/registry/secrets/a");
            assertThat(dump.stream()
                            .map(element -> element.getAsJsonObject().get("key").getAsString())
                            .toList())
                    .isEqualTo(stored.keySet().stream()
                            .sorted(Comparator.reverseOrder())
                            .toList());
            assertThat(dump.get(0).getAsJsonObject().get("value").getAsString()).isEqualTo(CUSTOM + "\n");
            assertThat(err.toString(UTF_8))
                    .isEqualTo(
                            "WARN: unable to decode /registry/secrets/a: the value is encrypted at rest (provider aescbc)\n");
        }
    }

    @Test
    void refusesAMissingAction() {
        assertThat(run(1, "get")).isEmpty();
        assertThat(err.toString(UTF_8)).startsWith("ERROR: you need to specify action");
    }

    private String run(int status, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(Etcdhelper.run(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), arguments))
                .as(() -> err.toString(UTF_8))
                .isEqualTo(status);
        return out.toString(UTF_8);
    }
}
