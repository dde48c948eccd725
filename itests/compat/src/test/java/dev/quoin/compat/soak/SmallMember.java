package dev.quoin.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A member that sizes itself for a container of 512 MiB, with one storage engine. */
record SmallMember(String engine) {
    static final List<SmallMember> ALL = List.of(new SmallMember("xodus"), new SmallMember("rocksdb"));

    static final int LIMIT_MEBIBYTES = 512;

    void configure(Server member) throws IOException {
        if (engine.equals("rocksdb")) {
            Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
            Files.copy(Path.of(System.getProperty("quoin.rocksdb")), bundles.resolve("rocksdb.jar"));
        }
        member.flags("--storage-backend=" + engine).variable("QUOIN_JAVA_OPTS", "-XX:MaxRAM=" + LIMIT_MEBIBYTES + "m");
    }

    /** Returns the highest resident size so far. It includes the mapped files, which a container could drop. */
    double peakMebibytes(Server member) throws IOException {
        assertThat(member.data().resolve("member/snap/backend/active"))
                .content()
                .contains(engine + "-");
        return Resource.statusMebibytes(member, "VmHWM");
    }
}
