/** A third party's request filter, and a component that is active in one framework of a cluster. */
@NullMarked
package com.example.guard;

import org.jspecify.annotations.NullMarked;
