package com.example.careless;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.server.Ready;

/** A component with two watches that it never closes. The one on the key {@code fails} throws. */
public final class CarelessWatcher {
    public CarelessWatcher(Ready ready) throws Exception {
        for (String key : new String[] {"fails", "forgotten"}) {
            ready.member()
                    .watches()
                    .open(new Listener(), () -> {})
                    .create(new WatchSpec(0, ByteString.copyFromUtf8(key), null, 0, false, false, false));
        }
    }

    private static final class Listener implements WatchListener {
        @Override
        public boolean offer(long watchId, WatchEvents events) {
            throw new NoClassDefFoundError("com/example/Gone");
        }

        @Override
        public void compacted(long watchId, long compactRevision) {}
    }
}
