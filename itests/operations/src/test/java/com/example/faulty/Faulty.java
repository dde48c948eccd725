package com.example.faulty;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Its constructor throws while the file exists that the property {@code fault} names. */
public final class Faulty implements Cloneable {
    public Faulty(Map<String, Object> properties) {
        if (Files.exists(Path.of(String.valueOf(properties.get("fault"))))) {
            throw new IllegalStateException("out of \"order\"");
        }
    }
}
