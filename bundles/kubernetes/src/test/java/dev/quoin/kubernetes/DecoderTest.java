package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DecoderTest {
    private static final ByteString NAMESPACE = ByteString.copyFrom(Base64.getDecoder()
            .decode(
                    "azhzAAoPCgJ2MRIJTmFtZXNwYWNlElwKQgoEdGVzdBIAGgAiACokYWM1YmJjOTQtNTkxZi0xMWVhLWJiOTQtNmM5MmJmM2I3NmI1MgA4AEIICJuf"
                            + "3fIFEAB6ABIMCgprdWJlcm5ldGVzGggKBkFjdGl2ZRoAIgA="));
    private static final String CUSTOM =
            "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Widget\",\"size\":1.50,\"none\":null}";

    @Test
    void keepsAZeroPointerAndDropsAPlainZero() throws Exception {
        // spec { replicas: 0, minReadySeconds: 0, strategy { rollingUpdate { maxSurge: "25%" } } }
        ByteString spec =
                ByteString.fromHex("12" + "11" + "0800" + "2800" + "220b" + "1209" + "1207" + "08011a03323525");
        JsonObject json =
                new Decoder().decode(envelope("apps/v1", "Deployment", spec)).json();
        assertThat(json.get("spec").toString())
                .startsWith("{\"replicas\":0,\"selector\":null,")
                .endsWith("\"strategy\":{\"rollingUpdate\":{\"maxSurge\":\"25%\"}}}");
    }

    @Test
    void decodesEveryKindAndKnowsRemovedVersions() throws Exception {
        TypeTable types = TypeTable.load();
        Decoder decoder = new Decoder();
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
            JsonObject json = decoder.decode(envelope(parts[0], parts[1], ByteString.fromHex("0a030a0178")))
                    .json();
            assertThat(json.get("kind").getAsString()).isEqualTo(parts[1]);
        }
        assertThatThrownBy(() -> decoder.decode(envelope("v9", "Pod", ByteString.EMPTY)))
                .hasMessageContaining("unknown kind");
    }

    @Test
    void aDamagedValueIsDecodedOrNamed() throws IOException {
        Decoder decoder = new Decoder();
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = (i % 2 == 0 ? NAMESPACE : ByteString.copyFromUtf8(CUSTOM)).toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(decoder.decode(ByteString.copyFrom(bytes)).json().has("kind"))
                        .isTrue();
            } catch (DecodingException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 1900);
    }

    private static ByteString envelope(String apiVersion, String kind, ByteString object) {
        return ByteString.copyFromUtf8("k8s\0")
                .concat(pair(pair(ByteString.copyFromUtf8(apiVersion), ByteString.copyFromUtf8(kind)), object));
    }

    /** A message with the fields 1 and 2. */
    private static ByteString pair(ByteString first, ByteString second) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(1, first)
                .mergeLengthDelimitedField(2, second)
                .build()
                .toByteString();
    }
}
