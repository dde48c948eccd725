package com.example.greeter;

import dev.quoin.embedded.EmbeddedMember;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
@EnableConfigurationProperties(MemberProperties.class)
public class GreeterApplication {
    public static void main(String[] arguments) {
        var context = SpringApplication.run(GreeterApplication.class, arguments);
        // A copy is of no use without its member, so it exits and leaves the restart to its supervisor.
        context.getBean(EmbeddedMember.class).failure().thenRun(() -> System.exit(1));
    }

    /** Spring closes the member at shutdown, after the beans that use it. */
    @Bean
    EmbeddedMember member(MemberProperties properties) {
        return EmbeddedMember.builder()
                .name(properties.name())
                .dataDirectory(Path.of(properties.dataDirectory()))
                .clientUrls(properties.clientUrl())
                .peerUrls(properties.peerUrl())
                .initialCluster(properties.cluster())
                .heapBytes(properties.heap().toBytes())
                .flags("--auto-compaction-retention=1h")
                .start();
    }
}
