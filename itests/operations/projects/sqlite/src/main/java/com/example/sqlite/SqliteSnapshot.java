package com.example.sqlite;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.function.Consumer;

/** A connection with an open read transaction, which one thread at a time uses. */
final class SqliteSnapshot implements BackendSnapshot {

    private static final int PAGE_BYTES = 16 << 10;

    private interface Reader<T> {
        T read(ResultSet rows) throws SQLException;
    }

    private final Connection connection;
    private final Consumer<SqliteSnapshot> whenClosed;

    SqliteSnapshot(Connection connection, Consumer<SqliteSnapshot> whenClosed) {
        this.connection = connection;
        this.whenClosed = whenClosed;
    }

    private synchronized <T> T query(String sql, Reader<T> reader, Bucket bucket, byte[]... values)
            throws BackendException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet rows = SqliteBackend.bind(statement, bucket, values).executeQuery()) {
            return reader.read(rows);
        } catch (SQLException e) {
            throw SqliteBackend.failure(e);
        }
    }

    @Override
    public byte[] get(Bucket bucket, byte[] key) throws BackendException {
        return query(
                "select value from records where bucket = ? and key = ?",
                rows -> rows.next() ? rows.getBytes(1) : null,
                bucket,
                key);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return query("select count(*) from records where bucket = ?", rows -> rows.next() ? rows.getLong(1) : 0, bucket);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte[] to) {
        return new Cursor() {
            private final Deque<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>();
            private Map.Entry<byte[], byte[]> current;

            @Override
            public boolean next() throws BackendException {
                if (page.isEmpty()) {
                    read(bucket, current == null ? from : current.getKey(), current == null, page);
                }
                if (page.isEmpty() || (to != null && Arrays.compareUnsigned(page.peek().getKey(), to) >= 0)) {
                    return false;
                }
                current = page.poll();
                return true;
            }

            @Override
            public byte[] key() {
                return current.getKey();
            }

            @Override
            public byte[] value() {
                return current.getValue();
            }

            @Override
            public void close() {}
        };
    }

    private void read(Bucket bucket, byte[] from, boolean inclusive, Deque<Map.Entry<byte[], byte[]>> page)
            throws BackendException {
        query(
                "select key, value from records where bucket = ? and key " + (inclusive ? ">=" : ">") + " ? order by key",
                rows -> {
                    for (int bytes = 0; bytes < PAGE_BYTES && rows.next(); ) {
                        page.add(Map.entry(rows.getBytes(1), rows.getBytes(2)));
                        bytes += page.getLast().getKey().length + page.getLast().getValue().length;
                    }
                    return page;
                },
                bucket,
                from);
    }

    @Override
    public synchronized void close() {
        whenClosed.accept(this);
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException("cannot close a snapshot", e);
        }
    }
}
