package dev.quoin.launcher.packaging;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.ConfigurationFiles;
import dev.quoin.lib.log.UrlCredentials;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Refuses to pack a configuration file with a secret. Leaving it out would not do, because the distribution would then behave
 * differently.
 */
final class ConfigurationSecrets {
    private static final Pattern METATYPE = Pattern.compile("OSGI-INF/metatype/[^/]+\\.xml");
    private static final Pattern PRIVATE_KEY = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY");
    private static final Pattern COMMENT_MARK = Pattern.compile("[\\s#!]*+");

    private final Path home;
    private final Collection<Path> ownJars;

    ConfigurationSecrets(Path home, Collection<Path> ownJars) {
        this.home = home;
        this.ownJars = ownJars;
    }

    /** The message never has the secret itself. */
    void refuse(String pid, Path file) throws IOException, Refusal {
        // Under a strict umask the release's files are closed too, and nobody has chosen this file's mode.
        if (!FileModes.isOpenToAll(file) && FileModes.isOpenToAll(home.resolve("lib"))) {
            throw refusal(file, "is closed to other users");
        }
        String text = ConfigurationFiles.text(file);
        if (PRIVATE_KEY.matcher(text).find()) {
            throw refusal(file, "has a private key");
        }
        Set<String> passwords = declaredPasswords(pid.replaceFirst("~.*", ""));
        List<Map.Entry<String, Object>> settings =
                new ArrayList<>(ConfigurationFiles.read(file).entrySet());
        // A password that was commented out would be in the tarball too.
        for (String line : text.lines().toList()) {
            String[] parts = COMMENT_MARK.matcher(line).replaceFirst("").split("\\s*=\\s*", 2);
            if (parts.length == 2 && passwords.contains(parts[0])) {
                settings.add(Map.entry(parts[0], parts[1]));
            }
        }
        for (Map.Entry<String, Object> setting : settings) {
            String value = setting.getValue().toString();
            if ((passwords.contains(setting.getKey()) && !value.isBlank()) || hasCredentials(value)) {
                throw refusal(file, "has a password in \"" + setting.getKey() + "\"");
            }
        }
        if (hasCredentials(text)) {
            throw refusal(file, "has a URL with a password");
        }
    }

    private static boolean hasCredentials(String text) {
        return !UrlCredentials.mask(text).equals(text);
    }

    private static Refusal refusal(Path file, String finding) {
        return new Refusal(
                Form.RAW,
                file + " " + finding
                        + ", but everybody could read it in the tarball; move the file out of etc/, or pack it"
                        + " all the same with --include etc/" + file.getFileName());
    }

    /** Returns the keys to which any bundle's Metatype gives the type {@code Password} in this configuration. */
    private Set<String> declaredPasswords(String pid) throws IOException {
        List<Path> jars = new ArrayList<>(ownJars);
        try (Stream<Path> all = Files.walk(home.resolve("system").toRealPath())) {
            all.filter(file -> file.toString().endsWith(".jar")).forEach(jars::add);
        }
        Set<String> keys = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    if (METATYPE.matcher(entry.getName()).matches()) {
                        try (InputStream in = zip.getInputStream(entry)) {
                            keys.addAll(passwordsIn(in, pid));
                        } catch (XMLStreamException e) {
                            throw new IOException(jar + " has an invalid " + entry.getName(), e);
                        }
                    }
                }
            }
        }
        return keys;
    }

    private static List<String> passwordsIn(InputStream metatype, String pid) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        XMLStreamReader xml = factory.createXMLStreamReader(metatype);
        Map<String, List<String>> byDefinition = new HashMap<>();
        List<String> designated = new ArrayList<>();
        List<String> current = new ArrayList<>();
        boolean ofPid = false;
        while (xml.hasNext()) {
            if (xml.next() != XMLStreamConstants.START_ELEMENT) {
                continue;
            }
            switch (xml.getLocalName()) {
                case "OCD" ->
                    current = byDefinition.computeIfAbsent(xml.getAttributeValue(null, "id"), _ -> new ArrayList<>());
                case "AD" -> {
                    if ("Password".equals(xml.getAttributeValue(null, "type"))) {
                        current.add(xml.getAttributeValue(null, "id"));
                    }
                }
                case "Designate" ->
                    ofPid = pid.equals(xml.getAttributeValue(null, "pid"))
                            || pid.equals(xml.getAttributeValue(null, "factoryPid"));
                case "Object" -> {
                    if (ofPid) {
                        designated.add(xml.getAttributeValue(null, "ocdref"));
                    }
                }
                default -> {}
            }
        }
        return designated.stream()
                .flatMap(id -> byDefinition.getOrDefault(id, List.of()).stream())
                .toList();
    }
}
