/** A third party's request filter that does not work, which the tests pack. */
@NullMarked
package com.example.broken;

import org.jspecify.annotations.NullMarked;
