package com.example;

class SecondUnsharedTest extends Unshared {}
