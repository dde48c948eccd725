package dev.quoin.v3.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.v3.gateway.json.Dialect;
import dev.quoin.v3.gateway.json.JsonException;
import dev.quoin.v3.gateway.json.JsonScanner;
import dev.quoin.v3.gateway.json.MessagePrinter;
import io.grpc.StatusException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The gateway's JSON against protobuf-java-util and Gson, on seeded random messages of every route. */
class JsonMappingTest {

    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    private static final List<Message> PROTOTYPES = Routes.all().stream()
            .flatMap(route -> Stream.of(route.request(), route.response()))
            .toList();

    @Seeded
    void printsWhatProtobufPrintsWhateverThePieceSize(long seed) throws IOException {
        Random random = new Random(seed);
        for (Message prototype : PROTOTYPES) {
            Message message = random(prototype.newBuilderForType(), random, 0);
            MessagePrinter printer = new MessagePrinter("", message, "");
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            while (!printer.done()) {
                printed.writeBytes(printer.next(random.nextInt(100)));
            }
            String expected = JsonFormat.printer().preservingProtoFieldNames().print(message);
            assertThat(JsonParser.parseString(printed.toString(UTF_8))).isEqualTo(JsonParser.parseString(expected));
        }
    }

    @Seeded
    void readsWhatProtobufPrintsWhereverTheBodyIsCut(long seed) throws Exception {
        Random random = new Random(seed);
        for (Message prototype : PROTOTYPES) {
            Message first = random(prototype.newBuilderForType(), random, 0);
            Message second = random(prototype.newBuilderForType(), random, 0);
            String body = JsonFormat.printer().print(first)
                    + JsonFormat.printer()
                            .preservingProtoFieldNames()
                            .printingEnumsAsInts()
                            .omittingInsignificantWhitespace()
                            .print(second);
            Dialect dialect = List.of(Dialect.values()).get(random.nextInt(Dialect.values().length));
            assertThat(decode(body, prototype, dialect, 1 + random.nextInt(200)))
                    .containsExactly(first, second);
        }
    }

    @Seeded
    void acceptsExactlyTheSyntaxThatStrictGsonAccepts(long seed) throws Exception {
        String valid = "{\"success\":[{\"request_put\":{\"key\":\"YQ==\",\"lease\":-10}}],"
                + "\"x\":[1.5e-3,0,true,null,\"\\u00e9\\n\",{},[]]}";
        String noise = "{}[]\",:\\ -+.e01tu/";
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            StringBuilder text = new StringBuilder(valid);
            for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
                int at = 1 + random.nextInt(text.length() - 1);
                String put = random.nextInt(4) == 0 ? "" : "" + noise.charAt(random.nextInt(noise.length()));
                text.replace(at, at + random.nextInt(2), put);
            }
            assertThat(scans(text.toString())).as("%s", text).isEqualTo(gsonReads(text.toString()));
            try {
                decode(text.toString(), TxnRequest.getDefaultInstance(), Dialect.GOGO, 7);
            } catch (JsonException e) {
                // Any other exception would be a status 500.
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }

    @Test
    void refusesDeepNestingWithoutOverflowingTheStack() {
        Message txn = TxnRequest.getDefaultInstance();
        assertThatThrownBy(() -> decode("{\"x\":" + "[".repeat(1_000_000), txn, Dialect.JSONPB, 4096))
                .hasMessage("invalid character '[' exceeded max depth");
        String nested = "{\"success\":[{\"request_txn\":".repeat(3000) + "{}" + "}]}".repeat(3000);
        assertThatThrownBy(() -> decode(nested, txn, Dialect.PROTOJSON, 4096))
                .hasMessage("proto: exceeded max recursion depth");
    }

    @Test
    void refusesAnEndlessValueAsSoonAsItIsTooLong() {
        String endless = "{\"value\":\"" + "A".repeat(3 * MESSAGE_BYTES_MAX);
        assertThatThrownBy(() -> decode(endless, PutRequest.getDefaultInstance(), Dialect.JSONPB, 65_536))
                .hasMessage("RESOURCE_EXHAUSTED: grpc: received message larger than max (2162688 vs. 1048576)");
    }

    @Test
    void readsBase64WithTheLineBreaksOfTheBase64Command() throws Exception {
        for (Dialect dialect : Dialect.values()) {
            assertThat(decode("{\"key\":\"YWJj\\nZA==\\n\"}", PutRequest.getDefaultInstance(), dialect, 64))
                    .containsExactly(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("abcd"))
                            .build());
        }
    }

    @Seeded
    void aDamagedBodyIsRefusedOrReadAsProtobufReadsIt(long seed) throws Exception {
        Random random = new Random(seed);
        for (int round = 0; round < 300; round++) {
            Message prototype = PROTOTYPES.get(random.nextInt(PROTOTYPES.size()));
            String valid = JsonFormat.printer()
                    .omittingInsignificantWhitespace()
                    .print(random(prototype.newBuilderForType(), random, 2));
            byte[] body = Fuzz.mutate(random, valid.getBytes(UTF_8));
            Dialect dialect = List.of(Dialect.values()).get(random.nextInt(Dialect.values().length));
            RequestDecoder decoder = new RequestDecoder(
                    prototype, dialect, MESSAGE_BYTES_MAX, new RequestMemory(Charge.uncounted(), false));
            List<Message> read = new ArrayList<>();
            try {
                decoder.decode(body, read::add);
                decoder.finish();
            } catch (JsonException e) {
                assertThat(e.getMessage()).isNotBlank();
                continue;
            }
            // The older dialects merge repeated names in a way of their own.
            if (dialect == Dialect.PROTOJSON && read.size() == 1) {
                Message.Builder expected = prototype.newBuilderForType();
                try {
                    JsonFormat.parser().ignoringUnknownFields().merge(new String(body, UTF_8), expected);
                } catch (InvalidProtocolBufferException e) {
                    continue; // It refuses line breaks in base64, which Go skips.
                }
                assertThat(read.get(0)).as("%s", new String(body, UTF_8)).isEqualTo(expected.build());
            }
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsNullsBesideAOneofInLinearTime() throws Exception {
        String body = "{" + " ".repeat(32 << 20) + "\"success\":["
                + "{\"request_put\":{},\"request_range\":null},".repeat(50_000) + "{}]}";
        List<Message> read = new ArrayList<>();
        new RequestDecoder(
                        TxnRequest.getDefaultInstance(),
                        Dialect.PROTOJSON,
                        64 << 20,
                        new RequestMemory(Charge.uncounted(), false))
                .decode(body.getBytes(UTF_8), read::add);
        assertThat(((TxnRequest) read.get(0)).getSuccessCount()).isEqualTo(50_001);
        String both = "{\"success\":[{\"request_put\":{},\"request_range\":{}}]}";
        assertThatThrownBy(() -> decode(both, TxnRequest.getDefaultInstance(), Dialect.PROTOJSON, 64))
                .hasMessage(
                        "proto: (line 1:31): error parsing \"request_range\", oneof etcdserverpb.RequestOp.request is already set");
    }

    @Test
    void stopsBuildingWhenMemoryIsRefused() {
        byte[] body = ("{\"compare\":[" + "{},".repeat(100_000) + "{}]}").getBytes(UTF_8);
        MemoryBudget budget = new MemoryBudget(2_000_000);
        RequestDecoder decoder = new RequestDecoder(
                TxnRequest.getDefaultInstance(),
                Dialect.JSONPB,
                MESSAGE_BYTES_MAX,
                new RequestMemory(budget.account().open(Charge.Kind.REQUEST), true));
        assertThatThrownBy(() -> decoder.decode(body, request -> true))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        assertThat(budget.used()).isBetween(600_000L, 2_000_000L);
    }

    @Test
    void chargesATextThatIsNotComplete() {
        byte[] part = ("{\"key\":\"" + "a".repeat(500_000)).getBytes(UTF_8);
        RequestDecoder decoder = new RequestDecoder(
                TxnRequest.getDefaultInstance(),
                Dialect.JSONPB,
                MESSAGE_BYTES_MAX,
                new RequestMemory(new MemoryBudget(2_000_000).account().open(Charge.Kind.REQUEST), true));
        assertThatThrownBy(() -> decoder.decode(part, request -> true))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    }

    @Test
    void aTextThatIsNoLongerSmallWaitsForTheMemoryForItsRest() throws StatusException {
        MemoryBudget budget = new MemoryBudget(100_000_000);
        Charge others = budget.account().open(Charge.Kind.REQUEST);
        others.add(70_000_000);
        RequestMemory memory = new RequestMemory(budget.account().open(Charge.Kind.REQUEST), true);
        List<String> resumed = new ArrayList<>();
        memory.buffered(1_000);
        assertThat(memory.reserveRest(2_000_000, () -> resumed.add("small"))).isTrue();
        memory.buffered(60_000);
        assertThat(memory.reserveRest(2_000_000, () -> resumed.add("large"))).isFalse();
        others.close();
        assertThat(resumed).containsExactly("large");
        assertThat(budget.used()).isEqualTo(6_000_000);
    }

    private static List<Message> decode(String body, Message prototype, Dialect dialect, int partBytes)
            throws JsonException, StatusException {
        RequestDecoder decoder =
                new RequestDecoder(prototype, dialect, MESSAGE_BYTES_MAX, new RequestMemory(Charge.uncounted(), false));
        byte[] bytes = body.getBytes(UTF_8);
        List<Message> requests = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += partBytes) {
            decoder.decode(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + partBytes)), requests::add);
        }
        assertThat(decoder.finish()).isNull();
        return requests;
    }

    private static boolean scans(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        try {
            return new JsonScanner().scan(bytes, 0, bytes.length) > 0;
        } catch (JsonException e) {
            return false;
        }
    }

    private static boolean gsonReads(String text) {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        try {
            return JsonParser.parseReader(reader).isJsonObject();
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static Message random(Message.Builder builder, Random random, int depth) {
        for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
            for (int n = depth > 3 ? 0 : random.nextInt(3); n > 0; n--) {
                Object value = value(builder, field, random, depth);
                if (field.isRepeated()) {
                    builder.addRepeatedField(field, value);
                } else {
                    builder.setField(field, value);
                }
            }
        }
        return builder.build();
    }

    private static Object value(Message.Builder parent, FieldDescriptor field, Random random, int depth) {
        byte[] bytes = new byte[random.nextInt(8)];
        random.nextBytes(bytes);
        return switch (field.getJavaType()) {
            case MESSAGE -> random(parent.newBuilderForField(field), random, depth + 1);
            case LONG -> random.nextLong() >> random.nextInt(64);
            case INT -> random.nextInt() >> random.nextInt(32);
            case BOOLEAN -> random.nextBoolean();
            case BYTE_STRING -> ByteString.copyFrom(bytes);
            case STRING -> new String(bytes, UTF_8) + "\"<é😀\\";
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(6));
            default -> throw new AssertionError("the gateway has no mapping for " + field);
        };
    }
}
