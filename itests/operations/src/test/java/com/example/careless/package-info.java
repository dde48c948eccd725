/** The bundle of a careless third party, which the tests pack. */
@NullMarked
package com.example.careless;

import org.jspecify.annotations.NullMarked;
