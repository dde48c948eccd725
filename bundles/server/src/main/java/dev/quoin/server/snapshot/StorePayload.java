package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.peer.SnapshotCargo;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;

/** The files of a pinned state as they are, and its key index: for a member whose store has the same format. */
record StorePayload(StoreFiles files, BackendSnapshot pinned, IndexImage index) implements SnapshotCargo {

    @Override
    public String mediaType() {
        return StoreArchive.MEDIA_TYPE;
    }

    @Override
    public long size() {
        return files.size();
    }

    @Override
    public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
        StoreArchive.write(files, index, target, progress);
    }

    @Override
    public void close() {
        pinned.close();
    }
}
