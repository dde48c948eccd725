package com.example;

import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
class PlainTest extends OwnMember {}
