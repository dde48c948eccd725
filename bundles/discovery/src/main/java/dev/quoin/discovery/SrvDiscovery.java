package dev.quoin.discovery;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.gocompat.net.Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.NioClient;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Reads members and client endpoints from the SRV records of a domain. */
final class SrvDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(SrvDiscovery.class);

    private final Resolver resolver;

    SrvDiscovery(Resolver resolver) {
        this.resolver = resolver;
    }

    /** With the system's name servers, or those of the system property {@code dns.server}. */
    static SrvDiscovery system() {
        return new SrvDiscovery(Lookup.getDefaultResolver());
    }

    /** Ends dnsjava's selector thread; the next lookup starts it again. */
    static void stopResolver() {
        NioClient.close();
    }

    List<SrvRecord> clientEndpoints(String domain, String serviceName) throws DiscoveryException {
        List<String> errors = new ArrayList<>();
        List<SrvRecord> records = lookUp("etcd-client", serviceName, domain, errors);
        if (records.isEmpty()) {
            throw new DiscoveryException("dns lookup errors: " + String.join(" and ", errors));
        }
        return records;
    }

    /** The members as {@code --initial-cluster} lists them. All but the local one get a number as their name. */
    String members(String domain, String serviceName, String name, List<String> peerUrls) throws DiscoveryException {
        List<String> errors = new ArrayList<>();
        Map<InetSocketAddress, Address> own = resolve(peerUrls);
        List<String> members = new ArrayList<>();
        boolean foundSelf = peerUrls.isEmpty();
        for (SrvRecord record : lookUp("etcd-server", serviceName, domain, errors)) {
            InetSocketAddress address = new InetSocketAddress(record.host(), record.port());
            Address self = own.get(address);
            if (address.isUnresolved()) {
                errors.add("lookup " + record.host() + ": no such host");
                LOG.atWarn()
                        .addKeyValue("target", record.address())
                        .log("ignoring an SRV record whose target does not resolve");
            } else if (self != null && self.secure() != record.secure()) {
                errors.add("bootstrap at " + record.url() + " from DNS has scheme mismatch with expected peer " + self);
            } else {
                foundSelf |= self != null;
                String number = Integer.toString(members.size());
                members.add(
                        (self != null ? name : number.equals(name) ? "srv-" + number : number) + "=" + record.url());
            }
        }
        if (members.isEmpty()) {
            throw new DiscoveryException(
                    "error querying DNS SRV records for _etcd-server " + String.join("; ", errors));
        }
        members.forEach(
                member -> LOG.atInfo().addKeyValue("node", member).log("got bootstrap from DNS for etcd-server"));
        if (!foundSelf) {
            throw new DiscoveryException("cannot find local etcd member \"" + name + "\" in SRV records");
        }
        return String.join(",", members);
    }

    private static Map<InetSocketAddress, Address> resolve(List<String> peerUrls) throws DiscoveryException {
        Map<InetSocketAddress, Address> resolved = new HashMap<>();
        for (String text : peerUrls) {
            try {
                Address url = Address.parse(text, "");
                for (InetAddress address : InetAddress.getAllByName(url.host())) {
                    resolved.put(new InetSocketAddress(address, url.port()), url);
                }
            } catch (URISyntaxException | UnknownHostException | IllegalArgumentException e) {
                throw new DiscoveryException(
                        "cannot resolve the peer URL " + text + ": " + e.getMessage()
                                + "; check --initial-advertise-peer-urls",
                        e);
            }
        }
        return resolved;
    }

    /** The records of the {@code -ssl} service, then those of the plain one. */
    private List<SrvRecord> lookUp(String service, String serviceName, String domain, List<String> errors)
            throws DiscoveryException {
        List<SrvRecord> records = new ArrayList<>();
        for (boolean secure : List.of(true, false)) {
            String name = "_" + service + (secure ? "-ssl" : "") + (serviceName.isEmpty() ? "" : "-" + serviceName)
                    + "._tcp." + domain;
            try {
                Lookup lookup = new Lookup(name, Type.SRV);
                lookup.setResolver(resolver);
                lookup.setCache(null);
                var answers = lookup.run();
                if (answers == null) {
                    boolean absent =
                            lookup.getResult() == Lookup.HOST_NOT_FOUND || lookup.getResult() == Lookup.TYPE_NOT_FOUND;
                    errors.add("lookup " + name + ": " + (absent ? "no such host" : lookup.getErrorString()));
                    continue;
                }
                Arrays.stream(answers)
                        .map(SRVRecord.class::cast)
                        .filter(answer -> answer.getTarget().labels() > 1)
                        .map(answer -> new SrvRecord(
                                secure,
                                answer.getTarget().toString(true),
                                answer.getPort(),
                                answer.getPriority(),
                                answer.getWeight()))
                        .sorted(Comparator.comparingInt(SrvRecord::priority).thenComparing(SrvRecord::address))
                        .forEach(records::add);
            } catch (TextParseException e) {
                throw new DiscoveryException("invalid --discovery-srv: " + e.getMessage(), e);
            }
        }
        return records;
    }
}
