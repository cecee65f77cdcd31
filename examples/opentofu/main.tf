terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.46"
    }
  }
}

variable "endpoint" {
  default = "http://127.0.0.1:8000"
}

variable "production" {
  description = "Adds an index and changes the tags, the stream and the item."
  type        = bool
  default     = false
}

provider "aws" {
  region     = "us-east-1"
  access_key = "local"
  secret_key = "local"

  # These checks would call other AWS services.
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true

  endpoints {
    dynamodb = var.endpoint
  }
}

locals {
  # Each global index has these partition key attributes, and sorts by "placed".
  indexes = merge(
    { by-shop-and-state = ["shop", "state"] },
    var.production ? { by-state = ["state"] } : {},
  )
}

resource "aws_dynamodb_table" "orders" {
  name             = "Orders"
  billing_mode     = "PAY_PER_REQUEST"
  hash_key         = "customer"
  range_key        = "id"
  stream_enabled   = true
  stream_view_type = var.production ? "NEW_AND_OLD_IMAGES" : "KEYS_ONLY"
  tags             = var.production ? { stage = "production" } : { stage = "test", temporary = "yes" }

  dynamic "attribute" {
    for_each = { customer = "S", id = "S", placed = "N", shop = "S", state = "S" }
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

  dynamic "global_secondary_index" {
    for_each = local.indexes
    content {
      name            = global_secondary_index.key
      projection_type = "ALL"

      dynamic "key_schema" {
        for_each = global_secondary_index.value
        content {
          attribute_name = key_schema.value
          key_type       = "HASH"
        }
      }
      key_schema {
        attribute_name = "placed"
        key_type       = "RANGE"
      }
    }
  }

  ttl {
    enabled        = true
    attribute_name = "expires"
  }
}

resource "aws_dynamodb_table_item" "first" {
  table_name = aws_dynamodb_table.orders.name
  hash_key   = aws_dynamodb_table.orders.hash_key
  range_key  = aws_dynamodb_table.orders.range_key

  item = jsonencode({
    customer = { S = "ada" }
    id       = { S = "1" }
    placed   = { N = "1790000000" }
    shop     = { S = "london" }
    state    = { S = var.production ? "shipped" : "open" }
  })
}
