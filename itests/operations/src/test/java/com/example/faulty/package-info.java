/** Components that fail on demand. */
@NullMarked
package com.example.faulty;

import org.jspecify.annotations.NullMarked;
