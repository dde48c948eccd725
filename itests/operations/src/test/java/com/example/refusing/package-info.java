/** A third party's request filter, and its use of the client service, which the tests pack. */
@NullMarked
package com.example.refusing;

import org.jspecify.annotations.NullMarked;
