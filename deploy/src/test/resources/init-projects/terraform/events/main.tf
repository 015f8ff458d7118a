variable "release" {
  description = "Known only after apply."
}

resource "aws_dynamodb_table" "this" {
  name         = "events-${var.release}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  tags         = { kind = "log", release = var.release }

  dynamic "attribute" {
    for_each = ["id", "source", "time"]
    content {
      name = attribute.value
      type = "S"
    }
  }

  global_secondary_index {
    name            = "by-source"
    projection_type = "ALL"

    key_schema {
      attribute_name = "source"
      key_type       = "HASH"
    }

    key_schema {
      attribute_name = "time"
      key_type       = "RANGE"
    }
  }
}
