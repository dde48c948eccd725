/** The step of the build that checks the licences of the shipped libraries, and writes the notices and the SBOM. */
@NullMarked
package dev.quoin.licenses;

import org.jspecify.annotations.NullMarked;
