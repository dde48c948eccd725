package com.example;

class SecondTest extends Base {}
