package com.example;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Names the application's directory and cluster in a source that precedes all others, also those of a test. */
public class Places implements EnvironmentPostProcessor {
    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Map<String, Object> places = Map.of(
                "quoin.members", "app-0=http://127.0.0.1:${peer-port:12380}",
                "quoin.member.data-directory", "own/${copy:app-0}");
        environment.getPropertySources().addFirst(new MapPropertySource("places", places));
    }
}
