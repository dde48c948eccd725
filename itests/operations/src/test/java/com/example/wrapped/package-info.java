/** A third party's storage engine that works only as a bundle. */
@NullMarked
package com.example.wrapped;

import org.jspecify.annotations.NullMarked;
