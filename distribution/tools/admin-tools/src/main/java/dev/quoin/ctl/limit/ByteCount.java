package dev.quoin.ctl.limit;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads sizes such as {@code 4096}, {@code 100MiB} and {@code 1.5GB}. As in Kubernetes, {@code M} is 1000² and {@code Mi} 1024². */
final class ByteCount implements ITypeConverter<Long> {
    private static final String PREFIXES = "kmgt";
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?) ?(?:([kmgt])(i)?)?b?");

    @Override
    public Long convert(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (size.matches()) {
            int power = size.group(2) == null ? 0 : PREFIXES.indexOf(size.group(2)) + 1;
            BigDecimal unit =
                    BigDecimal.valueOf(size.group(3) == null ? 1000 : 1024).pow(power);
            BigDecimal exact = new BigDecimal(size.group(1)).multiply(unit);
            BigInteger bytes = exact.toBigInteger();
            // A fraction of one byte would become 0, which means no limit.
            if (bytes.bitLength() < Long.SIZE && bytes.signum() == exact.signum()) {
                return bytes.longValue();
            }
        }
        throw new TypeConversionException("'" + text + "' is not a size such as 4096, 100MiB or 1.5GB");
    }
}
