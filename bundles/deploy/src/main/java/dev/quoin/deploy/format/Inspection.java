package dev.quoin.deploy.format;

import java.util.List;
import java.util.Map;

/**
 * A member's comparison of what it runs with its deployment.
 *
 * @param engine its storage engine
 * @param originals the hash of the distribution's jar of each bundle
 * @param differences the differences that applying the deployment again would remove
 * @param notes the differences that a deployment leaves alone, and what the deployed components wait for
 * @param failures the plugins that have recently failed on requests, or that hang
 */
public record Inspection(
        String engine,
        Map<String, String> originals,
        List<String> differences,
        List<String> notes,
        List<String> failures) {}
