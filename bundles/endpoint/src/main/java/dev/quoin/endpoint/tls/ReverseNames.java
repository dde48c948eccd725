package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.CertificateNames;
import dev.quoin.os.SystemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All names of an address, as Go's {@code LookupAddr} finds them: those in the hosts file, or else its PTR records.
 * {@link InetAddress} gives only one.
 *
 * @param hosts the hosts file
 * @param servers the name servers, as a URL of JNDI's DNS provider; empty for none
 */
record ReverseNames(Path hosts, String servers) {
    private static final Logger LOG = LoggerFactory.getLogger(ReverseNames.class);
    private static final int NAMES_MAX = 256;

    /** The system's sources. A JVM with a hosts file of its own asks no name server. */
    static ReverseNames system() {
        String own = System.getProperty("jdk.net.hosts.file");
        return own == null ? new ReverseNames(SystemFiles.etc("hosts"), "dns:") : new ReverseNames(Path.of(own), "");
    }

    /** The names, without a final dot; none if the lookup fails. Blocks up to 1.5 s for each silent name server. */
    List<String> of(InetAddress address) {
        List<String> names = inHostsFile(address);
        if (names.isEmpty() && !servers.isEmpty()) {
            names = inDns(address);
        }
        return names.stream().map(name -> name.replaceFirst("\\.$", "")).toList();
    }

    private List<String> inHostsFile(InetAddress address) {
        try (Stream<String> lines = Files.lines(hosts, StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
                    .filter(fields -> Arrays.equals(address.getAddress(), CertificateNames.address(fields[0])))
                    .flatMap(fields -> Arrays.stream(fields).skip(1))
                    .limit(NAMES_MAX)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot read {}", hosts, e);
            return List.of();
        }
    }

    private List<String> inDns(InetAddress address) {
        // JNDI finds its DNS provider through the context class loader, and a bundle's does not see it.
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            return pointers(reverseDomain(address));
        } catch (NamingException e) {
            LOG.debug("no PTR records for {}", address, e);
            return List.of();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI's DNS provider reads records only, and takes a Hashtable
    private List<String> pointers(String domain) throws NamingException {
        Hashtable<String, String> settings = new Hashtable<>();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, servers);
        // Two attempts; the second waits twice as long.
        settings.put("com.sun.jndi.dns.timeout.initial", "500");
        settings.put("com.sun.jndi.dns.timeout.retries", "2");
        DirContext dns = new InitialDirContext(settings);
        try {
            Attribute records = dns.getAttributes(domain, new String[] {"PTR"}).get("PTR");
            List<String> names = new ArrayList<>();
            for (int i = 0; records != null && i < Math.min(records.size(), NAMES_MAX); i++) {
                names.add(records.get(i).toString());
            }
            return names;
        } finally {
            dns.close();
        }
    }

    /** RFC 1035, section 3.5, and RFC 3596, section 2.5. */
    private static String reverseDomain(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean v4 = bytes.length == 4;
        StringBuilder domain = new StringBuilder();
        for (int i = bytes.length - 1; i >= 0; i--) {
            int octet = Byte.toUnsignedInt(bytes[i]);
            domain.append(v4 ? octet + "." : "%x.%x.".formatted(octet & 0xf, octet >> 4));
        }
        return domain + (v4 ? "in-addr.arpa." : "ip6.arpa.");
    }
}
