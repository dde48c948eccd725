/** The bundle of a third party that uses services at once, which the tests pack. */
@NullMarked
package com.example.eager;

import org.jspecify.annotations.NullMarked;
