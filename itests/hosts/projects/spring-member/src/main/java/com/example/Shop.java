package com.example;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.availability.ApplicationAvailability;

/** Says what kind of copy it is, counts its visit, and ends unless it is told to stay. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) throws Exception {
        try (var context = SpringApplication.run(Shop.class, arguments)) {
            Client client = context.getBean(Client.class);
            client.put("visits", "v").join();
            System.out.printf(
                    "aot=%s member=%s visits=%d %s%n",
                    AotDetector.useGeneratedArtifacts(),
                    context.getBeanProvider(EmbeddedMember.class).getIfAvailable() != null,
                    client.get("visits").join().orElseThrow().getVersion(),
                    context.getBean(ApplicationAvailability.class).getReadinessState());
            if (context.getEnvironment().containsProperty("stay")) {
                Thread.currentThread().join();
            }
        }
    }
}
