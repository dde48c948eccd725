package com.example;

class FirstUnsharedTest extends Unshared {}
