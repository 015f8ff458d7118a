package dev.stator.router.request.http;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;

/** A response header. An illegal character, such as a line break, is an illegal argument. */
record Header(String name, String value) {
  Header {
    if (HttpHeaderValidationUtil.validateToken(name) >= 0
        || HttpHeaderValidationUtil.validateValidHeaderValue(value) >= 0) {
      throw new IllegalArgumentException("The header " + name + " has an illegal character");
    }
  }
}
