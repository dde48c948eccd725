package dev.quoin.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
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

    @Seeded
    void aDamagedValueIsDecodedOrNamed(long seed) throws IOException {
        Decoder decoder = new Decoder();
        List<String> kinds = TypeTable.load().kinds().stream().sorted().toList();
        Random random = new Random(seed);
        int refused = 0;
        for (int i = 0; i < 300; i++) {
            String[] kind = kinds.get(random.nextInt(kinds.size())).split(",", -1);
            ByteString value =
                    switch (i % 3) {
                        case 0 -> ByteString.copyFrom(Fuzz.mutate(random, NAMESPACE.toByteArray()));
                        case 1 -> ByteString.copyFrom(Fuzz.mutate(random, CUSTOM.getBytes(UTF_8)));
                        default -> envelope(kind[0], kind[1], message(random, 4));
                    };
            try {
                JsonObject json = decoder.decode(value).json();
                assertThat(JsonParser.parseString(json.toString())
                                .getAsJsonObject()
                                .has("kind"))
                        .isTrue();
            } catch (DecodingException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(30, 290);
    }

    /** Well-formed protobuf of no type. */
    private static ByteString message(Random random, int depth) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int fields = depth == 0 ? 0 : random.nextInt(6); fields > 0; fields--) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            if (random.nextInt(4) == 0) {
                field.addVarint(random.nextLong() >> random.nextInt(64));
            } else {
                field.addLengthDelimited(message(random, depth - 1));
            }
            message.mergeField(1 + random.nextInt(9), field.build());
        }
        return message.build().toByteString();
    }

    @Seeded
    void findsTheFieldsThatProtobufFinds(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = 0; i < 100; i++) {
            ByteString message = message(random, 3);
            int number = 1 + random.nextInt(9);
            List<ByteString> delimited = new ArrayList<>();
            List<Long> varints = new ArrayList<>();
            WireField.of(message, number).forEach(value -> {
                if (value.delimited() == null) {
                    varints.add(value.varint());
                } else {
                    delimited.add(value.bytes());
                }
            });
            UnknownFieldSet.Field expected = UnknownFieldSet.parseFrom(message).getField(number);
            assertThat(delimited).isEqualTo(expected.getLengthDelimitedList());
            assertThat(varints).isEqualTo(expected.getVarintList());
        }
    }

    @Test
    void stopsBuildingWhenMemoryIsRefused() throws IOException {
        ByteString variables = ByteString.fromHex("3a00".repeat(100_000));
        ByteString pod = envelope("v1", "Pod", pair(ByteString.EMPTY, pair(ByteString.EMPTY, variables)));
        ByteString custom =
                ByteString.copyFromUtf8("{\"apiVersion\":\"v\",\"kind\":\"K\",\"x\":[" + "{},".repeat(100_000) + "0]}");
        Decoder decoder = new Decoder();
        for (ByteString value : List.of(pod, custom)) {
            AtomicLong asked = new AtomicLong();
            assertThatThrownBy(() -> decoder.decode(value, bytes -> asked.addAndGet(bytes) < 1_000_000))
                    .hasMessage(Decoder.TOO_LARGE);
            assertThat(asked.get()).isBetween(1_000_000L, 1_001_000L);
        }
    }

    @Test
    void refusesDeepNestingWithoutOverflowingTheStack() throws IOException {
        Decoder decoder = new Decoder();
        for (ByteString value : List.of(
                ByteString.copyFromUtf8("{\"x\":" + "[".repeat(100_000)),
                envelope("v1", "Pod", ByteString.fromHex("0b".repeat(100_000))))) {
            assertThatThrownBy(() -> decoder.decode(value)).hasMessageStartingWith("the value is malformed");
        }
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
