/** Spring Boot's auto-configuration for Quoin. Its API is the properties {@code quoin.*} and the beans; see {@code spring-boot.md} in the manual. */
@NullMarked
package dev.quoin.spring;

import org.jspecify.annotations.NullMarked;
