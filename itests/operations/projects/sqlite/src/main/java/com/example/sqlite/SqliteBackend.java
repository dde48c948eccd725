package com.example.sqlite;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/** A store in one table of SQLite. A batch is a transaction, and a snapshot is a connection with an open read transaction. */
final class SqliteBackend implements Backend {

    private final Path file;
    private final DirectoryLock lock;
    private final Connection writer;
    private final Set<SqliteSnapshot> snapshots = ConcurrentHashMap.newKeySet();
    private boolean closed;

    SqliteBackend(Path directory, DirectoryLock lock) throws BackendException {
        this.file = directory.resolve("store.db");
        this.lock = lock;
        try {
            writer = connect("create table if not exists records"
                    + " (bucket text, key blob, value blob, primary key (bucket, key)) without rowid");
            writer.commit();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Returns a connection whose transaction has begun with this statement. Every commit syncs. */
    private Connection connect(String first) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        Connection connection = config.createConnection("jdbc:sqlite:" + file);
        try (Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(first);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** The IOException keeps the member from taking any other error for damage. */
    static BackendException failure(SQLException e) {
        int code = e.getErrorCode();
        if (code == SQLiteErrorCode.SQLITE_FULL.code) {
            return new NoSpaceException(e.getMessage(), e);
        }
        boolean damage = code == SQLiteErrorCode.SQLITE_CORRUPT.code || code == SQLiteErrorCode.SQLITE_NOTADB.code;
        return new BackendException(e.getMessage(), damage ? e : new IOException(e.getMessage(), e));
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        try (PreparedStatement put = writer.prepareStatement("insert or replace into records values (?, ?, ?)");
                PreparedStatement delete = writer.prepareStatement("delete from records where bucket = ? and key = ?")) {
            batch.replay(new WriteBatch.Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    update(put, bucket, key, value);
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    update(put, bucket, key, value);
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    update(delete, bucket, key);
                }
            });
            writer.commit();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static void update(PreparedStatement statement, Bucket bucket, byte[]... values) throws BackendException {
        try {
            bind(statement, bucket, values).executeUpdate();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    static PreparedStatement bind(PreparedStatement statement, Bucket bucket, byte[]... values) throws SQLException {
        statement.setString(1, bucket.etcdName());
        for (int i = 0; i < values.length; i++) {
            statement.setBytes(i + 2, values[i]);
        }
        return statement;
    }

    @Override
    public void sync() {}

    @Override
    public synchronized BackendSnapshot snapshot() throws BackendException {
        if (closed) {
            throw new BackendException("the store is closed");
        }
        try {
            // A transaction takes its snapshot at its first read.
            SqliteSnapshot snapshot = new SqliteSnapshot(connect("select 1 from records limit 1"), snapshots::remove);
            snapshots.add(snapshot);
            return snapshot;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public int valueBytesMax() {
        return 1 << 20;
    }

    @Override
    public int batchBytesMin() {
        return 1 << 20;
    }

    @Override
    public long sizeOnDisk() {
        return file.toFile().length() + Path.of(file + "-wal").toFile().length();
    }

    @Override
    public long sizeInUse() {
        return sizeOnDisk();
    }

    @Override
    public void reclaim() {}

    @Override
    public synchronized void close() throws BackendException {
        closed = true;
        try (lock) {
            snapshots.forEach(SqliteSnapshot::close);
            writer.close();
        } catch (SQLException e) {
            throw failure(e);
        }
    }
}
