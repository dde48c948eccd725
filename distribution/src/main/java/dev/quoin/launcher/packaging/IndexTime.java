package dev.quoin.launcher.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Removes the optional attribute {@code increment} from an OSGi repository index. bnd sets it to the time of the build. */
public final class IndexTime {
    private IndexTime() {}

    /** Takes the index. */
    public static void main(String[] arguments) throws IOException {
        Path index = Path.of(arguments[0]);
        Files.writeString(index, Files.readString(index).replaceFirst(" increment=\"\\d+\"", ""));
    }
}
