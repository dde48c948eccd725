package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.SplittableRandom;

/** Fills a store with ConfigMaps as Kubernetes stores them, so that {@code etcdhelper} can decode them. They lie in ten namespaces. */
final class ConfigMaps {
    static final String PREFIX = "/registry/configmaps/";
    static final int PER_MEGABYTE = 400;

    private static final int MEAN_BYTES = 1_000_000 / PER_MEGABYTE;
    private static final int PER_TXN = 50;
    private static final int WRITERS = 4;
    private static final long SCATTER = 0x9e3779b97f4a7c15L;
    private static final ByteString TYPE = fields(text("v1"), text("ConfigMap"));

    private ConfigMaps() {}

    /** Writes the objects with the numbers from {@code first} up to {@code end}, and returns the store's revision. */
    static long write(ServerProcess server, long first, long end) throws IOException, InterruptedException {
        var method = Connections.counted(KVGrpc.getTxnMethod());
        try (Connections to = new Connections(server, 1)) {
            Load.RequestSource source = number -> {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (long i = first + number * PER_TXN; i < Math.min(end, first + (number + 1) * PER_TXN); i++) {
                    txn.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(text(key(i)))
                            .setValue(value(i));
                }
                return new Load.Request(method, txn.build().toByteArray(), 0);
            };
            new Load(to.channels(), WRITERS, source).run(Math.ceilDiv(end - first, PER_TXN));
            return KVGrpc.newBlockingStub(to.channels().getFirst())
                    .txn(TxnRequest.getDefaultInstance())
                    .getHeader()
                    .getRevision();
        }
    }

    /** The prefix of a tenth of the objects, for a number below ten. */
    static String namespace(long number) {
        return PREFIX + "team-" + number % 10 + "/";
    }

    static String key(long number) {
        return namespace(number) + name(number);
    }

    private static String name(long number) {
        return HexFormat.of().toHexDigits(number * SCATTER);
    }

    /** A value has between a half and one and a half times the mean size. */
    private static ByteString value(long number) {
        SplittableRandom random = new SplittableRandom(number);
        byte[] noise = new byte[(MEAN_BYTES / 2 + random.nextInt(MEAN_BYTES)) * 3 / 4];
        random.nextBytes(noise);
        ByteString entry =
                fields(text("settings"), ByteString.copyFrom(Base64.getEncoder().encode(noise)));
        ByteString metadata = fields(text(name(number)), ByteString.EMPTY, text("team-" + number % 10));
        return text("k8s\0").concat(fields(TYPE, fields(metadata, entry)));
    }

    /** A protobuf message whose fields have the numbers from 1 on. */
    private static ByteString fields(ByteString... values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < values.length; i++) {
            message.mergeLengthDelimitedField(i + 1, values[i]);
        }
        return message.build().toByteString();
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
