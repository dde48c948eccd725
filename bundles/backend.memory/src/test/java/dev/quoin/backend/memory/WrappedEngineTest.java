package dev.quoin.backend.memory;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.forwarding.ForwardingBackend;
import dev.quoin.api.forwarding.ForwardingBackendFactory;
import dev.quoin.api.forwarding.ForwardingBackendSnapshot;
import dev.quoin.api.forwarding.ForwardingCursor;
import dev.quoin.backend.contract.BackendContract;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/** An engine that makes each value of another one a byte longer is right if it overrides only the methods that take or return values. */
@Tag("long")
final class WrappedEngineTest extends BackendContract {

    @Override
    protected BackendFactory factory() {
        return new ForwardingBackendFactory() {
            @Override
            protected BackendFactory delegate() {
                return new MemoryFactory();
            }

            @Override
            public String name() {
                return "padded";
            }

            @Override
            public Backend open(Path store) throws BackendException {
                return padding(super.open(store));
            }
        };
    }

    private static Backend padding(Backend next) {
        return new ForwardingBackend() {
            @Override
            protected Backend delegate() {
                return next;
            }

            @Override
            public void apply(WriteBatch batch, Durability durability) throws BackendException {
                super.apply(new PaddedBatch(batch), durability);
            }

            @Override
            public BackendSnapshot snapshot() throws BackendException {
                return trimming(super.snapshot());
            }
        };
    }

    private static BackendSnapshot trimming(BackendSnapshot next) {
        return new ForwardingBackendSnapshot() {
            @Override
            protected BackendSnapshot delegate() {
                return next;
            }

            @Override
            public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
                byte[] value = super.get(bucket, key);
                return value == null ? null : resize(value, -1);
            }

            @Override
            public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
                Cursor cursor = super.scan(bucket, from, to);
                return new ForwardingCursor() {
                    @Override
                    protected Cursor delegate() {
                        return cursor;
                    }

                    @Override
                    public byte[] value() {
                        return resize(super.value(), -1);
                    }
                };
            }
        };
    }

    private static byte[] resize(byte[] value, int change) {
        return Arrays.copyOf(value, value.length + change);
    }

    private record PaddedBatch(WriteBatch batch) implements WriteBatch {
        @Override
        public int size() {
            return batch.size();
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            batch.replay(new Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    visitor.put(bucket, key, resize(value, 1));
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    visitor.append(bucket, key, resize(value, 1));
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    visitor.delete(bucket, key);
                }
            });
        }
    }
}
