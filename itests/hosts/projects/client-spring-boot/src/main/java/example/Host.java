package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;

/** Uses the client while WebFlux serves on Spring Boot's own Netty. */
@SpringBootApplication
@RestController
public class Host {
    @GetMapping("/")
    String page() {
        return "the host works";
    }

    public static void main(String[] arguments) throws Exception {
        try (var context = SpringApplication.run(Host.class)) {
            ClientCheck.main();
            String url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
            System.out.println(WebClient.create(url)
                    .get()
                    .retrieve()
                    .bodyToMono(String.class)
                    .block());
        }
    }
}
