package dev.quoin.gocompat.net;

import static java.util.stream.Collectors.joining;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** IP addresses as text. It needs only the JDK, because the client runs on class paths without Netty. */
public final class IpAddresses {
    private IpAddresses() {}

    /** The bytes of an IP address, or null for anything else. Nothing is looked up. */
    public static byte @Nullable [] parse(String text) {
        String address = text.replaceAll("^\\[|(%[^\\]]*)?]?$", "");
        boolean v4 = address.matches("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}");
        try {
            return v4 || (address.contains(":") && address.matches("[\\p{XDigit}:.]+"))
                    ? InetAddress.getByName(v4 ? address : "[" + address + "]").getAddress()
                    : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /**
     * Formats an address as RFC 5952 and Go do: in IPv6, the first of the longest runs of zeros becomes {@code ::}.
     *
     * @throws IllegalArgumentException if the address has neither 4 nor 16 bytes
     */
    public static String format(byte[] address) {
        if (address.length == 4) {
            return IntStream.range(0, 4)
                    .mapToObj(i -> Integer.toString(address[i] & 0xff))
                    .collect(joining("."));
        }
        if (address.length != 16) {
            throw new IllegalArgumentException("an IP address of " + address.length + " bytes");
        }
        String text = ByteBuffer.wrap(address)
                .asCharBuffer()
                .chars()
                .mapToObj(Integer::toHexString)
                .collect(joining(":"));
        for (int zeros = 8; zeros > 1; zeros--) {
            String shorter = text.replaceFirst("(^|:)0" + ":0".repeat(zeros - 1) + "(:|$)", "::");
            if (!shorter.equals(text)) {
                return shorter;
            }
        }
        return text;
    }
}
