/** The components of an application, which {@code ApplicationBundle} packs. They use the JDK alone. */
@NullMarked
package dev.quoin.itests.osgi.application;

import org.jspecify.annotations.NullMarked;
