package dev.quoin.licenses;

/** A reason to fail the build. The message says what to do. */
final class LicenseException extends Exception {
    private static final long serialVersionUID = 1L;

    LicenseException(String message) {
        super(message + "; see distribution/licenses/README.md");
    }
}
