package dev.stator.router.console;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.security.iam.QueryReply;
import dev.stator.router.security.iam.QueryRequest;
import dev.stator.router.security.iam.query.QueryService;
import dev.stator.router.security.identity.entity.IamError;
import java.io.ByteArrayInputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Converts between the console's JSON and IAM's Query protocol. The browser cannot parse the XML
 * itself, because the content security policy forbids turning strings into documents.
 */
final class IamJson {
  private IamJson() {}

  /** Returns an IAM request. Every member of {@code parameters} must be a string. */
  static QueryRequest request(String operation, ConsoleInput parameters) {
    var form = new StringJoiner("&");
    form.add(pair("Action", operation)).add(pair("Version", QueryService.IAM.version()));
    parameters.names().forEach(name -> form.add(pair(name, parameters.text(name))));
    return QueryRequest.parse(form.toString().getBytes(StandardCharsets.UTF_8)).inConsole();
  }

  /** Returns the members of the result. Values are strings, and so is an empty list. */
  static ConsoleResponse response(QueryReply reply) {
    // The result or the error is the root's first child.
    var root = (Map<?, ?>) read(reply.body());
    Map<?, ?> content = root.values().iterator().next() instanceof Map<?, ?> map ? map : Map.of();
    var code = reply.errorCode();
    if (code == null) {
      return ConsoleResponse.ok(ConsoleJson.of(content));
    }
    return ConsoleResponse.error(
        reply.httpStatus(),
        code.equals(IamError.ACCESS_DENIED.wireName()) ? ErrorCode.ACCESS_DENIED.wireName() : code,
        Objects.toString(content.get("Message"), ""));
  }

  private static String pair(String name, String value) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8)
        + "="
        + URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private static Object read(byte[] xml) {
    var factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    try {
      var reader = factory.createXMLStreamReader(new ByteArrayInputStream(xml), "UTF-8");
      reader.nextTag();
      return element(reader);
    } catch (XMLStreamException e) {
      throw new IllegalStateException("The IAM API wrote malformed XML", e);
    }
  }

  /** Reads the current element as a list of its members, a map of its children, or its text. */
  private static Object element(XMLStreamReader reader) throws XMLStreamException {
    var members = new ArrayList<Object>();
    var children = new LinkedHashMap<String, Object>();
    var text = new StringBuilder();
    while (reader.next() != XMLStreamConstants.END_ELEMENT) {
      if (!reader.isStartElement()) {
        text.append(reader.getText());
      } else if (reader.getLocalName().equals("member")) {
        members.add(element(reader));
      } else {
        children.put(reader.getLocalName(), element(reader));
      }
    }
    if (!members.isEmpty()) {
      return members;
    }
    return children.isEmpty() ? text.toString() : children;
  }
}
