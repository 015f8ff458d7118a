# OpenTofuTest applies this configuration, and writes plan.json and state.json to api-tests/target/terraform.
# The copies here are the output of OpenTofu 1.11.5 and the AWS provider 6.46.0, without the host in provider names.

variable "stator_endpoint" {
  default = "http://127.0.0.1:8000"
}

provider "aws" {
  region                      = "us-east-1"
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true

  default_tags {
    tags = { team = "shop" }
  }

  endpoints {
    appautoscaling = var.stator_endpoint
    dynamodb       = var.stator_endpoint
    iam            = var.stator_endpoint
    kms            = var.stator_endpoint
    sts            = var.stator_endpoint
  }
}

resource "terraform_data" "release" {
  input = "blue"
}

resource "aws_dynamodb_table" "orders" {
  name             = "shop-orders"
  hash_key         = "customer"
  range_key        = "id"
  read_capacity    = 5
  write_capacity   = 6
  stream_enabled   = true
  stream_view_type = "NEW_IMAGE"
  table_class      = "STANDARD_INFREQUENT_ACCESS"
  tags             = { tier = "gold" }

  dynamic "attribute" {
    for_each = { customer = "S", id = "N", placed = "N", state = "S" }
    content {
      name = attribute.key
      type = attribute.value
    }
  }

  local_secondary_index {
    name            = "by-time"
    range_key       = "placed"
    projection_type = "KEYS_ONLY"
  }

  global_secondary_index {
    name               = "by-state"
    hash_key           = "state"
    range_key          = "placed"
    projection_type    = "INCLUDE"
    non_key_attributes = ["total"]
    read_capacity      = 2
    write_capacity     = 3
  }

  ttl {
    enabled        = true
    attribute_name = "expires"
  }

  point_in_time_recovery {
    enabled = true
  }
}

resource "aws_dynamodb_table" "users" {
  name         = "shop-users"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"

  attribute {
    name = "id"
    type = "S"
  }

  server_side_encryption {
    enabled = true
  }

  on_demand_throughput {
    max_write_request_units = 50
  }
}

resource "aws_dynamodb_global_secondary_index" "email" {
  table_name = aws_dynamodb_table.users.name
  index_name = "by-email"

  key_schema {
    attribute_name = "email"
    attribute_type = "S"
    key_type       = "HASH"
  }

  projection {
    projection_type = "ALL"
  }
}

resource "aws_dynamodb_table_item" "administrator" {
  table_name = aws_dynamodb_table.users.name
  hash_key   = "id"
  item       = jsonencode({ id = { S = "administrator" } })
}

module "events" {
  source   = "./events"
  for_each = toset(["audit"])
  release  = terraform_data.release.output
}
