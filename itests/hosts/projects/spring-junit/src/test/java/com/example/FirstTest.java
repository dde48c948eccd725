package com.example;

class FirstTest extends Base {}
