package dev.quoin.settings;

import dev.quoin.settings.flags.Flag;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Run by the build: writes the Metatype descriptions of the configurations that the table of flags defines. Consoles show only
 * one bundle's description of a PID, so this one has all keys. They are strings, which take the spellings of the flags.
 */
public final class MetatypeFile {
    private static final String NAMESPACE = "http://www.osgi.org/xmlns/metatype/v1.2.0";

    /** Unlike the flag, the key may not be empty: that its configuration exists turns encryption on. */
    private static final String KEY_FILE_HELP = "File with the keys that encrypt the data directory, as in"
            + " docs/encryption.md. Saving this form turns encryption on, and restarts the member.";

    private MetatypeFile() {}

    /** The argument is the directory to write to. */
    public static void main(String[] arguments) throws IOException, XMLStreamException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        Schema schema = new Schema();
        write(directory, schema, Schema.MEMBER, "Quoin member");
        write(directory, schema, Schema.ENDPOINT, "Quoin endpoint");
        write(directory, schema, Schema.ENCRYPTION, "Quoin encryption at rest");
    }

    private static void write(Path directory, Schema schema, String pid, String title)
            throws IOException, XMLStreamException {
        try (Writer file = Files.newBufferedWriter(directory.resolve(pid + ".xml"))) {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(file);
            xml.writeStartElement("metatype", "MetaData", NAMESPACE);
            xml.writeNamespace("metatype", NAMESPACE);
            xml.writeStartElement("OCD");
            xml.writeAttribute("id", pid);
            xml.writeAttribute("name", title);
            xml.writeAttribute("description", "The keys are the names of etcd's flags");
            for (Map.Entry<String, Key> key : schema.keys(pid).entrySet()) {
                // Older names of a key are left out.
                if (key.getKey().equals(key.getValue().property())) {
                    attribute(xml, schema, pid, key.getValue());
                }
            }
            xml.writeEndElement();
            xml.writeStartElement("Designate");
            xml.writeAttribute("pid", pid);
            xml.writeEmptyElement("Object");
            xml.writeAttribute("ocdref", pid);
            xml.writeEndDocument();
            xml.flush();
        }
    }

    private static void attribute(XMLStreamWriter xml, Schema schema, String pid, Key key) throws XMLStreamException {
        String name = key.property();
        Flag flag = schema.table().find(name);
        Form form = new Form(schema, pid);
        boolean keyFile = pid.equals(Schema.ENCRYPTION);
        xml.writeEmptyElement("AD");
        xml.writeAttribute("id", name);
        xml.writeAttribute("name", name);
        xml.writeAttribute("type", "String");
        xml.writeAttribute("required", String.valueOf(keyFile));
        String help = flag == null ? "Set by bin/etcd for a proxy." : keyFile ? KEY_FILE_HELP : flag.help();
        String fixed = form.fixedDefault(name);
        xml.writeAttribute("description", fixed.isEmpty() ? help : help + " Default: " + fixed + ".");
        String value = form.unsetText(key);
        if (!value.isEmpty()) {
            xml.writeAttribute("default", value.replace(",", "\\,"));
        }
    }
}
