/** The library of a third party's engine, which the tests pack as a bundle. */
@NullMarked
package com.example.codec;

import org.jspecify.annotations.NullMarked;
