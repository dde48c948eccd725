package dev.quoin.server.providers;

import com.google.gson.Gson;
import dev.quoin.api.providers.Provider;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in {@code member/snap} that remember a member's providers; {@code DATA-DIRECTORY.md} has their format. They do not pass
 * through the {@code Disk}, which may be the provider that is missing.
 */
public record ProviderFiles(Path snap) {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderFiles.class);
    private static final String REQUIRED = DataLayout.REQUIRED_SUFFIX;
    private static final int BYTES_MAX = 1 << 20;

    Path record() {
        return snap.resolve(DataLayout.PROVIDERS);
    }

    /** Returns the record, or nothing if there is none that this release can read. */
    Optional<ProviderRecord> read() throws IOException {
        if (!Files.exists(record())) {
            return Optional.empty();
        }
        try (var in = Files.newInputStream(record())) {
            String json = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
            return Optional.ofNullable(new Gson().fromJson(json, ProviderRecord.class))
                    .filter(found -> found.version() == ProviderRecord.VERSION);
        } catch (RuntimeException e) {
            LOG.warn("{} is damaged, and is ignored", record());
            return Optional.empty();
        }
    }

    void write(ProviderRecord content) throws IOException {
        Path temporary = Path.of(record() + ".tmp");
        try (FileChannel file = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(new Gson().toJson(content) + "\n");
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            file.force(true);
        } catch (IOException e) {
            FileOperations.delete(temporary);
            throw e;
        }
        FileOperations.rename(temporary, record());
        FileOperations.syncDirectory(snap);
    }

    /** Returns the empty file that makes the member wait for a bundle. */
    Path requirement(String bundle) {
        return snap.resolve(bundle + REQUIRED);
    }

    /** Returns the bundles that the member waits for while they are missing. */
    Set<String> required() throws IOException {
        Set<String> bundles = new TreeSet<>();
        for (String name : names(snap)) {
            if (name.endsWith(REQUIRED)) {
                bundles.add(name.substring(0, name.length() - REQUIRED.length()));
            }
        }
        return bundles;
    }

    void setRequired(Set<String> bundles) throws IOException {
        Set<String> before = required();
        if (before.equals(bundles)) {
            return;
        }
        for (String bundle : bundles) {
            Files.write(requirement(bundle), new byte[0]);
        }
        before.removeAll(bundles);
        for (String bundle : before) {
            FileOperations.delete(requirement(bundle));
        }
        FileOperations.syncDirectory(snap);
    }

    /** Records the providers with which a tool has written a new directory, so that the member waits for them. */
    public void create(List<Provider> providers) throws IOException {
        List<ThirdParty> writers = providers.stream()
                .map(one -> new ThirdParty(one.service(), one.bundle(), one.version()))
                .toList();
        write(new ProviderRecord(ProviderRecord.VERSION, writers, null, Holdings.NONE));
        setRequired(writers.stream().map(ThirdParty::bundle).collect(Collectors.toSet()));
    }

    /** Forgets all providers, for a directory that goes back to etcd. */
    public void delete() throws IOException {
        setRequired(Set.of());
        FileOperations.delete(record());
    }

    /** Returns the names in a directory, which need not exist. */
    static List<String> names(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }
}
