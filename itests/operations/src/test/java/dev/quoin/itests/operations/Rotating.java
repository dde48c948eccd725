package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.rotating.KeyCheck;
import com.example.rotating.RotatingDisk;
import com.example.rotating.RotatingKeys;
import com.example.rotating.RotatingStores;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Packs a provider with a format and keys of its own, like one that encrypts, and looks for what was written past it. */
final class Rotating {

    static final String NAME = "com.example.rotating";

    /** The tests' values hold this text. */
    static final String SECRET = "SECRETVALUE";

    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%1$s" init="2"
                configuration-pid="com.example.rotating" configuration-policy="%2$s">
              <implementation class="com.example.rotating.%1$s"/>
              <properties entry="defaults"/>
              <property name="service.ranking" type="Integer" value="100"/>
              <service><provide interface="dev.quoin.api.%3$s"/></service>
              <reference name="next" interface="dev.quoin.api.%4$s" parameter="1"/>
            </scr:component>
            """;

    private Rotating() {}

    /** Returns the bundle with keys that need no configuration. */
    static TestJar withKeys(String keys) throws IOException {
        return pack("optional", "keys=" + keys);
    }

    /** Returns the bundle whose providers need a configuration. If they are optional, they are off without one. */
    static TestJar configured(boolean optional) throws IOException {
        return pack("require", DirectoryInspector.OPTIONAL + "=" + optional);
    }

    private static TestJar pack(String policy, String defaults) throws IOException {
        return TestJar.bundle(NAME, "1.0.0")
                .header(
                        "Import-Package",
                        "dev.quoin.api.backend,dev.quoin.api.env,dev.quoin.api.forwarding,dev.quoin.api.storage")
                .header("Service-Component", "disk.xml,stores.xml,check.xml")
                .classes(RotatingDisk.class.getNestMembers())
                .classes(RotatingStores.class.getNestMembers())
                .classes(KeyCheck.class, RotatingKeys.class)
                .text("defaults", defaults)
                .text("disk.xml", COMPONENT.formatted("RotatingDisk", policy, "env.Disk", "env.Disk"))
                .text("stores.xml", COMPONENT.formatted("RotatingStores", policy, "storage.Stores", "storage.Stores"))
                .text(
                        "check.xml",
                        COMPONENT.formatted("KeyCheck", "optional", "storage.DirectoryInspector", "env.Disk"));
    }

    /** Puts the bundle where the next start of a member finds it. */
    static void place(TestJar jar, Path data) throws IOException {
        jar.write(Files.createDirectories(data.resolve("quoin.bundles")).resolve(NAME + ".jar"));
    }

    /** Returns the names of the files below a directory that hold {@link #SECRET}. */
    static String inClear(Path directory) throws IOException {
        assertThat(directory).isNotEmptyDirectory();
        return Program.run(new ProcessBuilder("grep", "-rlas", SECRET, directory.toString()), "")
                .text();
    }

    /** Returns a hash of each of a member's files. */
    static String hashes(Path data) throws IOException {
        return Program.output("find", data.resolve("member"), "-type", "f", "-exec", "cksum", "{}", "+");
    }
}
