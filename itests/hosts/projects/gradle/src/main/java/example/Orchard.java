package example;

import dev.quoin.embedded.EmbeddedMember;
import java.nio.file.Path;

/** Writes a key to a member whose client URL and peer URL are the arguments. */
public class Orchard {
    public static void main(String[] urls) throws Exception {
        try (EmbeddedMember member = EmbeddedMember.builder()
                .dataDirectory(Path.of("data"))
                .clientUrls(urls[0])
                .peerUrls(urls[1])
                .start()) {
            member.ready().join();
            System.out.println("revision " + member.client().put("pear", "green").join().getHeader().getRevision());
        }
    }
}
