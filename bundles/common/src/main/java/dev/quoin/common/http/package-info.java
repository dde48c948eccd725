/** HTTP requests to outside services: object stores, token issuers and discovery services. */
@NullMarked
package dev.quoin.common.http;

import org.jspecify.annotations.NullMarked;
