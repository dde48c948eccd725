package dev.quoin.etcdctl.cli;

import dev.quoin.client.ClientTls;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/** Finds client endpoints in DNS, and reads the TLS files to reach them with. */
public final class Endpoints {
    private Endpoints() {}

    /** Drops a URL's user and password, which no connection sends, and which messages about the endpoint would show. */
    public static String withoutUser(String url) {
        return url.startsWith("unix") ? url : url.replaceFirst("^(\\w+://)?[^/]*@", "$1");
    }

    /** The same for each URL that a message quotes. */
    public static String withoutUsers(String message) {
        return message.replaceAll("://[^\\s/]*@", "://");
    }

    /** The URLs in a domain's SRV records {@code _etcd-client-ssl._tcp} and, where allowed, {@code _etcd-client._tcp}. */
    public static List<String> discover(String domain, String serviceName, boolean allowPlain, Terminal terminal) {
        List<String> urls = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (String scheme : List.of("https", "http")) {
            String name = "_etcd-client" + (scheme.equals("https") ? "-ssl" : "")
                    + (serviceName.isEmpty() ? "" : "-" + serviceName) + "._tcp." + domain;
            try {
                for (String address : lookUp(name)) {
                    if (allowPlain || scheme.equals("https")) {
                        urls.add(scheme + "://" + address);
                    } else {
                        terminal.warn("ignoring discovered insecure endpoint \"http://" + address + "\"");
                    }
                }
            } catch (NamingException e) {
                errors.add("lookup " + name + ": " + e.getExplanation());
            }
        }
        if (urls.isEmpty()) {
            throw Exit.error(Exit.ERROR, "no usable SRV record in " + domain + ": " + String.join("; ", errors));
        }
        return urls;
    }

    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI's DNS provider reads records only, and takes a Hashtable
    private static List<String> lookUp(String name) throws NamingException {
        Hashtable<String, String> settings = new Hashtable<>();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        if (!name.matches("[\\w.-]+")) {
            throw new NamingException("not a domain name");
        }
        DirContext dns = new InitialDirContext(settings);
        try {
            Attribute records = dns.getAttributes(name, new String[] {"SRV"}).get("SRV");
            List<String> addresses = new ArrayList<>();
            for (int i = 0; records != null && i < records.size(); i++) {
                String[] fields = records.get(i).toString().split(" ", -1);
                addresses.add(fields[3].replaceFirst("\\.$", "") + ":" + fields[2]);
            }
            return addresses;
        } finally {
            dns.close();
        }
    }

    public static ClientTls tls(
            @Nullable Path ca, @Nullable Path cert, @Nullable Path key, boolean skipVerify, int code) {
        try {
            return ClientTls.fromFiles(ca, cert, key, skipVerify);
        } catch (NoSuchFileException e) {
            throw Exit.error(code, "open " + e.getFile() + ": no such file or directory");
        } catch (IOException | IllegalArgumentException e) {
            throw Exit.error(code, String.valueOf(e.getMessage()));
        }
    }
}
