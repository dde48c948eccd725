package dev.quoin.auth;

import dev.quoin.api.backend.Bucket;
import dev.quoin.itests.support.fake.FakeTxn;

/** Discards what is written. */
final class NoStore implements FakeTxn {
    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {}

    @Override
    public void append(Bucket bucket, byte[] key, byte[] value) {}

    @Override
    public void delete(Bucket bucket, byte[] key) {}

    @Override
    public void end() {}
}
