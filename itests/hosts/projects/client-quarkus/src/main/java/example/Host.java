package example;

import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.InputStream;
import java.net.URI;
import org.eclipse.microprofile.config.ConfigProvider;

/** Uses the client while Vert.x serves on Quarkus's own Netty. */
@QuarkusMain
public class Host implements QuarkusApplication {
    @Path("/")
    public static class Page {
        @GET
        public String text() {
            return "the host works";
        }
    }

    @Override
    public int run(String... arguments) throws Exception {
        ClientCheck.main();
        int port = ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class);
        try (InputStream page = URI.create("http://127.0.0.1:" + port).toURL().openStream()) {
            page.transferTo(System.out);
        }
        return 0;
    }
}
