package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.peer.SnapshotCargo;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;

/** The files and key index of a pinned store, for a member whose store has the same format. */
record StorePayload(StoreFiles files, BackendSnapshot pinned, IndexImage index) implements SnapshotCargo {

    @Override
    public String mediaType() {
        return StoreStream.MEDIA_TYPE;
    }

    @Override
    public long size() {
        return files.size();
    }

    @Override
    public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
        StoreStream.write(files, index, target, progress);
    }

    @Override
    public void close() {
        pinned.close();
    }
}
