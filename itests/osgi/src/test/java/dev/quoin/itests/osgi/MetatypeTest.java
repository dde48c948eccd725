package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** What a container's tools can tell an operator of each setting. */
final class MetatypeTest {

    @Test
    void everySettingIsDescribed() throws Exception {
        List<String> undescribed = new ArrayList<>();
        int described = 0;
        for (Path jar : bundles()) {
            for (Element attribute : elements(jar, "OSGI-INF/metatype/", "AD")) {
                if (attribute.getAttribute("description").isBlank()) {
                    undescribed.add(jar.getFileName() + ": " + attribute.getAttribute("id"));
                } else {
                    described++;
                }
            }
        }
        assertThat(undescribed).isEmpty();
        assertThat(described).isGreaterThan(70);
    }

    /** Consoles save the defaults that they show, and this one would not fit a member with another name. */
    @Test
    void initialClusterHasNoDefault() throws Exception {
        assertThat(elements(new Features().jar("settings"), "OSGI-INF/metatype/", "AD"))
                .filteredOn(attribute -> attribute.getAttribute("id").equals("initial-cluster"))
                .singleElement()
                .matches(attribute -> !attribute.hasAttribute("default"));
    }

    /** Consoles show only one description of a PID. */
    @Test
    void oneDescriptionOfEachPidHasAllKeysThatComponentsRead() throws Exception {
        Map<String, Set<String>> described = new TreeMap<>();
        for (Path jar : bundles()) {
            for (Element designate : elements(jar, "OSGI-INF/metatype/", "Designate")) {
                Set<String> keys = values(designate.getOwnerDocument().getElementsByTagName("AD"), "id");
                assertThat(described.put(designate.getAttribute("pid"), keys))
                        .as(jar.toString())
                        .isNull();
            }
        }
        for (Path jar : bundles()) {
            for (Element component : elements(jar, "OSGI-INF/", "scr:component")) {
                if (component.hasAttribute("configuration-pid")) {
                    Set<String> read = values(component.getElementsByTagName("property"), "name");
                    // Service properties.
                    read.removeIf(name -> name.contains(".") || name.equals("backend"));
                    // Only the launcher sets this key, so no container should offer it.
                    read.remove("standalone");
                    for (String pid :
                            component.getAttribute("configuration-pid").split(" ", -1)) {
                        read.removeAll(described.get(pid.replace(".effective", "")));
                    }
                    assertThat(read).as(component.getAttribute("name")).isEmpty();
                }
            }
        }
    }

    private static Set<String> values(NodeList elements, String attribute) {
        Set<String> values = new TreeSet<>();
        for (int i = 0; i < elements.getLength(); i++) {
            values.add(((Element) elements.item(i)).getAttribute(attribute));
        }
        return values;
    }

    static List<Path> bundles() throws IOException {
        try (Stream<Path> files = Files.walk(Features.HOME.resolve("system/dev/quoin"))) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }

    static List<Element> elements(Path jar, String folder, String name) throws Exception {
        List<Element> found = new ArrayList<>();
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : file.stream().toList()) {
                if (entry.getName().startsWith(folder) && entry.getName().endsWith(".xml")) {
                    try (InputStream in = file.getInputStream(entry)) {
                        NodeList nodes = DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(in)
                                .getElementsByTagName(name);
                        for (int i = 0; i < nodes.getLength(); i++) {
                            found.add((Element) nodes.item(i));
                        }
                    }
                }
            }
        }
        return found;
    }
}
