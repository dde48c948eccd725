package dev.quoin.server.config;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.common.datadir.DataLayout;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Where a member's files are.
 *
 * @param root what {@code --data-dir} names
 * @param wal the log's segments
 * @param snap {@code .snap} files, checkpoints and, below it, the backend
 */
public record DataDirectory(Path root, Path wal, Path snap) {

    /** The directory below the root that holds all of a member's files. */
    public static final String MEMBER = DataLayout.MEMBER;

    /** The directories below {@code root}; {@code walDir} is the value of {@code --wal-dir}, or the empty string. */
    public static DataDirectory of(Path root, String walDir) {
        Path member = root.resolve(MEMBER);
        return new DataDirectory(
                root,
                walDir.isEmpty() ? member.resolve(DataLayout.WAL) : Path.of(walDir),
                member.resolve(DataLayout.SNAP));
    }

    /** The bbolt file of an etcd that had this directory before. */
    public Path etcdDatabase() {
        return snap.resolve(DataLayout.ETCD_DATABASE);
    }

    /** Whether {@link #etcdDatabase} has content. etcd's {@code etcdctl backup --with-v3} leaves an empty one when it fails. */
    public boolean hasEtcdDatabase(Disk disk) throws IOException {
        if (!disk.exists(etcdDatabase())) {
            return false;
        }
        try (DiskFile file = disk.openReadOnly(etcdDatabase())) {
            return file.size() > 0;
        }
    }

    /** Another member's database, which {@code etcdutl rebuild} has fetched. */
    public Path fetchedDatabase() {
        return snap.resolve(DataLayout.FETCHED_DATABASE);
    }

    /** The file that an operator creates to have a member of {@code --members} continue alone, once. */
    public Path forceRequest() {
        return root.resolve(DataLayout.FORCE_REQUEST);
    }

    /** The directory of the backend, on any engine. */
    public Path backend() {
        return snap.resolve(DataLayout.BACKEND);
    }

    /** The key index that a {@code KeptIndex} left. */
    public Path keptIndex() {
        return snap.resolve(DataLayout.KEPT_INDEX);
    }

    /** The checkpoint taken at an index. */
    public Path checkpoint(long index) {
        return snap.resolve(String.format("%016x", index) + DataLayout.CHECKPOINT_SUFFIX);
    }
}
