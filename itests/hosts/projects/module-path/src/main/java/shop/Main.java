package shop;

import dev.quoin.embedded.EmbeddedMember;
import java.nio.file.Path;

/** Runs a member at the client URL and the peer URL that it is given. */
public final class Main {
    public static void main(String[] urls) {
        try (EmbeddedMember member = EmbeddedMember.builder()
                .dataDirectory(Path.of("data"))
                .clientUrls(urls[0])
                .peerUrls(urls[1])
                .start()) {
            member.ready().join();
            System.out.println("revision " + member.client().put("k", "v").join().getHeader().getRevision());
        }
    }
}
