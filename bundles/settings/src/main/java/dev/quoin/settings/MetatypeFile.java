package dev.quoin.settings;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Run by the build: writes the Metatype descriptions of the two configurations that several bundles read. Consoles show only
 * one bundle's description of a PID, so this one has all keys. They are strings, which take the spellings of the flags.
 */
public final class MetatypeFile {
    private MetatypeFile() {}

    /** The argument is the directory to write to. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        Schema schema = new Schema();
        Files.writeString(directory.resolve(Schema.MEMBER + ".xml"), xml(schema, Schema.MEMBER, "Quoin member"));
        Files.writeString(directory.resolve(Schema.ENDPOINT + ".xml"), xml(schema, Schema.ENDPOINT, "Quoin endpoint"));
    }

    private static String xml(Schema schema, String pid, String title) {
        StringBuilder attributes = new StringBuilder();
        schema.keys(pid).forEach((name, key) -> {
            // Older names of a key are left out.
            if (name.equals(key.property())) {
                attributes.append(attribute(name, schema.table().find(name)));
            }
        });
        return """
                <metatype:MetaData xmlns:metatype="http://www.osgi.org/xmlns/metatype/v1.2.0">
                  <OCD id="%1$s" name="%2$s" description="The keys are the names of etcd's flags">
                %3$s  </OCD>
                  <Designate pid="%1$s"><Object ocdref="%1$s"/></Designate>
                </metatype:MetaData>
                """.formatted(pid, title, attributes);
    }

    private static String attribute(String name, @Nullable Flag flag) {
        String help = flag == null ? "Set by bin/etcd for a proxy." : flag.help();
        String value = flag == null || flag.defaultDependsOnLevel() ? "" : flag.defaultAt(Level.DEFAULT);
        return "    <AD id=\"" + name + "\" name=\"" + name + "\" type=\"String\" required=\"false\" description=\""
                + escaped(help) + (value.isEmpty() ? "" : "\" default=\"" + escaped(value.replace(",", "\\,")))
                + "\"/>\n";
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
