package dev.quoin.ctl.etcdhelper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.CommandException;
import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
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
    void listsGetsAndDumpsAcrossPages(@TempDir Path directory) throws IOException {
        EtcdProcess.assumeInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(directory, "--max-txn-ops=3000");
                Client client = Client.builder().endpoints(etcd.url()).build()) {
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

            assertThat(run(0, "-endpoint", etcd.url(), "get", "/registry/namespaces/test"))
                    .isEqualTo(NAMESPACE_TEXT);
            assertThat(run(0, "--endpoint=" + etcd.url(), "ls").lines()).containsExactlyElementsOf(stored.keySet());
            assertThat(run(0, "-endpoint", etcd.url(), "ls", "/registry/s")).isEqualTo("/registry/secrets/a\n");
            List<JsonElement> dump = JsonParser.parseString(run(0, "-endpoint", etcd.url(), "dump"))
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

    @Test
    void keepsAZeroPointerAndDropsAPlainZero() throws Exception {
        // spec { replicas: 0, minReadySeconds: 0, strategy { rollingUpdate { maxSurge: "25%" } } }
        ByteString spec =
                ByteString.fromHex("12" + "11" + "0800" + "2800" + "220b" + "1209" + "1207" + "08011a03323525");
        JsonObject json = new Decoder(TypeTable.load())
                .decode(envelope("apps/v1", "Deployment", spec))
                .json();
        assertThat(json.get("spec").toString())
                .startsWith("{\"replicas\":0,\"selector\":null,")
                .endsWith("\"strategy\":{\"rollingUpdate\":{\"maxSurge\":\"25%\"}}}");
    }

    @Test
    void decodesEveryKindAndKnowsRemovedVersions() throws Exception {
        TypeTable types = TypeTable.load();
        assertThat(types.kinds())
                .contains(
                        "v1,Pod",
                        "extensions/v1beta1,Ingress",
                        "policy/v1beta1,PodSecurityPolicy",
                        "batch/v1beta1,CronJob",
                        "flowcontrol.apiserver.k8s.io/v1beta2,FlowSchema",
                        "resource.k8s.io/v1,ResourceClaim");
        for (String kind : types.kinds()) {
            String[] parts = kind.split(",", -1);
            JsonObject json = new Decoder(types)
                    .decode(envelope(parts[0], parts[1], ByteString.fromHex("0a030a0178")))
                    .json();
            assertThat(json.get("kind").getAsString()).isEqualTo(parts[1]);
        }
        assertThatThrownBy(() -> new Decoder(types).decode(envelope("v9", "Pod", ByteString.EMPTY)))
                .hasMessageContaining("unknown kind");
    }

    @Test
    void aDamagedValueIsDecodedOrNamed() throws IOException {
        Decoder decoder = new Decoder(TypeTable.load());
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = (i % 2 == 0 ? NAMESPACE : Keys.of(CUSTOM)).toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(decoder.decode(ByteString.copyFrom(bytes)).json().has("kind"))
                        .isTrue();
            } catch (CommandException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 1900);
    }

    private static ByteString envelope(String apiVersion, String kind, ByteString object) {
        return Keys.of("k8s\0").concat(pair(pair(Keys.of(apiVersion), Keys.of(kind)), object));
    }

    /** A message with the fields 1 and 2. */
    private static ByteString pair(ByteString first, ByteString second) {
        return RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(second)
                .build()
                .toByteString();
    }

    private String run(int status, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(Etcdhelper.run(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), arguments))
                .as(() -> err.toString(UTF_8))
                .isEqualTo(status);
        return out.toString(UTF_8);
    }
}
