package dev.quoin.rsa.discovery;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import jakarta.json.Json;
import jakarta.json.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;
import org.apache.felix.cm.json.io.Configurations;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.remoteserviceadmin.EndpointDescription;

/** An endpoint's properties in the JSON of the OSGi Configurator, which keeps their types. */
final class EndpointJson {
    static final int BYTES_MAX = 64 << 10;

    private EndpointJson() {}

    /** @throws IOException if other frameworks could not read it */
    static ByteString write(EndpointDescription endpoint) throws IOException {
        Map<String, Object> properties = new TreeMap<>(endpoint.getProperties());
        for (String name : properties.keySet()) {
            if (name.contains(":")) {
                throw new IOException("the name of the property " + Keys.quoted(Keys.of(name)) + " has a colon");
            }
        }
        StringWriter text = new StringWriter();
        try {
            Configurations.buildWriter().build(text).writeConfiguration(FrameworkUtil.asDictionary(properties));
        } catch (RuntimeException e) {
            throw new IOException("a property cannot be written as JSON", e);
        }
        ByteString json = Keys.of(text.toString());
        var unused = read(json);
        return json;
    }

    /** @throws IOException with a message that holds no value */
    static EndpointDescription read(ByteString json) throws IOException {
        if (json.size() > BYTES_MAX) {
            throw new IOException("its description has more than " + BYTES_MAX + " bytes");
        }
        // The library's own reader strips comments, and fails on a string that ends in a backslash.
        try (JsonReader reader = Json.createReader(new StringReader(json.toStringUtf8()))) {
            return new EndpointDescription(
                    Configurations.buildReader().build(reader.readObject()).readConfiguration());
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "it is not a JSON object with endpoint.id, objectClass and service.imported.configs", e);
        }
    }
}
