package dev.quoin.ctl.archive;

import dev.quoin.archiver.bucket.BucketUrl;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.RefusedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --to} or {@code --from}.
 *
 * @param bucket null for a directory
 */
record Location(String text, @Nullable BucketUrl bucket) {

    static final String FORMS = "a directory, s3://BUCKET/PATH, gs://BUCKET/PATH or azblob://CONTAINER/PATH";

    static final class Converter implements ITypeConverter<Location> {
        @Override
        public Location convert(String text) {
            if (text.isEmpty()) {
                throw new TypeConversionException("the path is empty");
            }
            try {
                return new Location(text, BucketUrl.parse(text).orElse(null));
            } catch (RefusedException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** The caller closes it. */
    ArchiveStore open() throws IOException {
        return bucket == null ? directory() : bucket.open();
    }

    /** Keeps other writers out of a directory. A bucket has conditional writes instead. */
    Closeable lock() throws IOException {
        return bucket == null ? directory().lock() : () -> {};
    }

    DirectoryStore directory() {
        return new DirectoryStore(Path.of(text));
    }
}
