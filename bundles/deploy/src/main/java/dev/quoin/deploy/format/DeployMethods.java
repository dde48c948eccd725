package dev.quoin.deploy.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** The gRPC service that {@code quoin deploy} calls. Each message is a {@code BytesValue} with JSON, except for a {@link Chunk}. */
public final class DeployMethods {
    public static final String SERVICE = "dev.quoin.deploy.v1.Deploy";

    /** Takes a {@link StatusQuery}, and returns a {@link ClusterReport}. */
    public static final MethodDescriptor<BytesValue, BytesValue> STATUS = method("Status");
    /** Takes a {@link SignedDeployment}, permits the upload of its jars, and returns {@link MissingJars}. */
    public static final MethodDescriptor<BytesValue, BytesValue> OFFER = method("Offer");
    /** Takes a {@link Chunk}. */
    public static final MethodDescriptor<BytesValue, BytesValue> UPLOAD = method("Upload");
    /** Takes a {@link CheckQuery}, and returns {@link Checks}. It is repeated until no check is running. */
    public static final MethodDescriptor<BytesValue, BytesValue> CHECK = method("Check");
    /** Takes a {@link SignedDeployment}, and starts its rollout. Repeating the call does no harm. */
    public static final MethodDescriptor<BytesValue, BytesValue> PUBLISH = method("Publish");

    /** Asks for the members' progress, and with {@code inspect} also for their differences. */
    public record StatusQuery(boolean inspect) {}

    /** Lists the hashes of the jars that the answering member lacks. */
    public record MissingJars(List<String> hashes) {}

    /** Asks for a check. Queries with the same {@code id} share one result. */
    public record CheckQuery(String id, SignedDeployment signed) {}

    /** Holds each member's check by its ID. */
    public record Checks(Map<String, Check> members) {}

    /** A part of a jar. Parts may arrive in any order; one without data ends the upload. */
    public record Chunk(String sha256, long offset, ByteString data) {
        private static final int HEADER_BYTES = Sha256.LENGTH + Long.BYTES;

        public BytesValue encode() {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                    .put(sha256.getBytes(UTF_8))
                    .putLong(offset);
            return BytesValue.of(ByteString.copyFrom(header.flip()).concat(data));
        }

        public static Chunk decode(ByteString bytes) throws DeployException {
            if (bytes.size() < HEADER_BYTES) {
                throw new DeployException("the part of a jar has no header");
            }
            return new Chunk(
                    bytes.substring(0, Sha256.LENGTH).toStringUtf8(),
                    bytes.substring(Sha256.LENGTH, HEADER_BYTES)
                            .asReadOnlyByteBuffer()
                            .getLong(),
                    bytes.substring(HEADER_BYTES));
        }
    }

    private DeployMethods() {}

    public static BytesValue message(Record value) {
        return BytesValue.of(ByteString.copyFromUtf8(Json.write(value)));
    }

    private static MethodDescriptor<BytesValue, BytesValue> method(String name) {
        MethodDescriptor.Marshaller<BytesValue> bytes = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .build();
    }
}
