package dev.quoin.common.karaf;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses a Karaf features file. It reads only {@code feature}, {@code bundle} and {@code start-level}, and skips the
 * features and bundles that are marked as a dependency, which only Karaf needs.
 */
public final class FeatureFile {
    /** Karaf's default for a bundle that names none. */
    private static final int START_LEVEL_DEFAULT = 80;

    /** The features that a feature requires, and the bundles that it installs. */
    public record Feature(List<String> features, List<BundleEntry> bundles) {}

    /** A bundle by its {@code mvn:} URL. */
    public record BundleEntry(String url, int startLevel) {}

    private FeatureFile() {}

    /** Returns the features of a file by their names. A document type declaration is ignored. */
    public static Map<String, Feature> read(Path file) throws IOException {
        return parse(file, true);
    }

    /** Reads a file as {@link #read} does, but refuses a document type declaration. */
    public static Map<String, Feature> readRefusingDoctype(Path file) throws IOException {
        return parse(file, false);
    }

    private static Map<String, Feature> parse(Path file, boolean allowsDoctype) throws IOException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        Map<String, Feature> features = new LinkedHashMap<>();
        try (InputStream in = Files.newInputStream(file)) {
            XMLStreamReader xml = factory.createXMLStreamReader(in);
            while (xml.hasNext()) {
                int event = xml.next();
                if (event == XMLStreamConstants.DTD && !allowsDoctype) {
                    throw new XMLStreamException("a DOCTYPE is not allowed in a features file; remove it");
                }
                if (event == XMLStreamConstants.START_ELEMENT
                        && xml.getLocalName().equals("feature")) {
                    features.put(Objects.requireNonNullElse(xml.getAttributeValue(null, "name"), ""), feature(xml));
                }
            }
        } catch (XMLStreamException | NumberFormatException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        return features;
    }

    /** Reads up to the end of the feature's element. */
    private static Feature feature(XMLStreamReader xml) throws XMLStreamException {
        Feature feature = new Feature(new ArrayList<>(), new ArrayList<>());
        for (int depth = 0; depth >= 0; ) {
            int event = xml.next();
            if (event == XMLStreamConstants.END_ELEMENT) {
                depth--;
            } else if (event == XMLStreamConstants.START_ELEMENT
                    && (depth > 0 || "true".equals(xml.getAttributeValue(null, "dependency")) || !add(xml, feature))) {
                depth++;
            }
        }
        return feature;
    }

    /** Reads a {@code feature} or {@code bundle} element to its end. Returns false for any other element. */
    private static boolean add(XMLStreamReader xml, Feature feature) throws XMLStreamException {
        if (xml.getLocalName().equals("feature")) {
            return feature.features().add(xml.getElementText().strip());
        }
        if (xml.getLocalName().equals("bundle")) {
            String level = xml.getAttributeValue(null, "start-level");
            int startLevel = level == null ? START_LEVEL_DEFAULT : Integer.parseInt(level);
            return feature.bundles().add(new BundleEntry(xml.getElementText().strip(), startLevel));
        }
        return false;
    }
}
