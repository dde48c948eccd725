package dev.quoin.server.access;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.server.access.policy.Permit;
import dev.quoin.server.access.policy.Requirement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Breaks off a response that is sent at its client's pace, when the client loses the right to it. */
final class LongResponse {
    private final Permit permit;
    private final Requirement requirement;
    private long checkedAt = -1;
    private @Nullable MemberException refusal;

    private LongResponse(Permit permit, Requirement requirement) {
        this.permit = permit;
        this.requirement = requirement;
    }

    /** Call it while the caller's token is still valid. */
    static LongResponse begin(Permit permit, Requirement requirement) {
        LongResponse response = new LongResponse(permit, requirement);
        var unused = response.refusal();
        return response;
    }

    private synchronized @Nullable MemberException refusal() {
        long changes = permit.withdrawals().changes();
        if (refusal == null && changes != checkedAt) {
            checkedAt = changes;
            MemberException ofLogin = permit.loginRefusal();
            refusal = ofLogin != null ? ofLogin : permit.refusal(requirement);
        }
        return refusal;
    }

    <T> Pieces<T> of(Pieces<T> pieces) {
        return new Pieces<>() {
            @Override
            public void next(Reply<T> piece) {
                MemberException refused = refusal();
                if (refused == null) {
                    pieces.next(piece);
                } else {
                    piece.failed(refused);
                }
            }

            @Override
            public boolean finished() {
                return pieces.finished();
            }

            @Override
            public long decodedBytes() {
                return pieces.decodedBytes();
            }

            @Override
            public boolean applied() {
                return pieces.applied();
            }

            @Override
            public void close() {
                pieces.close();
            }
        };
    }

    Reply<PinnedImage> of(Reply<PinnedImage> reply) {
        return new FilteredReply<>(reply) {
            @Override
            protected PinnedImage passed(PinnedImage pinned) {
                return new PinnedImage(pinned.header(), of(pinned.image()));
            }
        };
    }

    private DatabaseImage of(DatabaseImage image) {
        return new DatabaseImage() {
            @Override
            public long size() {
                return image.size();
            }

            @Override
            public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
                image.writeTo(of(target), progress);
            }
        };
    }

    private WritableByteChannel of(WritableByteChannel target) {
        return new WritableByteChannel() {
            @Override
            public int write(ByteBuffer source) throws IOException {
                MemberException refused = refusal();
                if (refused != null) {
                    throw new IOException(refused.text(), refused);
                }
                return target.write(source);
            }

            @Override
            public boolean isOpen() {
                return target.isOpen();
            }

            @Override
            public void close() throws IOException {
                target.close();
            }
        };
    }
}
