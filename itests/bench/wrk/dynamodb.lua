-- Sends one DynamoDB operation with random keys: wrk -s dynamodb.lua URL -- OPERATION PARTITIONS
-- Wrk.java parses the RESULT line printed at the end.

local operations = {
  put = {
    target = "PutItem",
    body = function(partition, sort)
      return '{"TableName":"bench","Item":{"pk":{"S":"' .. partition .. '"},"sk":{"S":"' .. sort
          .. '"},"data":{"S":"' .. string.rep("x", 433) .. '"}}}'
    end,
  },
  indexed = {
    target = "PutItem",
    body = function(partition, sort)
      -- Random index keys, so that every put changes both indexes. The seed is fixed, so the time varies them between runs.
      local key = string.format("g%03d", (math.random(0, 999) + os.time()) % 1000)
      return '{"TableName":"indexed","Item":{"pk":{"S":"' .. partition .. '"},"sk":{"S":"' .. sort
          .. '"},"a":{"S":"' .. key .. '"},"b":{"S":"' .. key .. '"},"data":{"S":"' .. string.rep("x", 423) .. '"}}}'
    end,
  },
  update = {
    target = "UpdateItem",
    body = function(partition, sort)
      return '{"TableName":"bench","Key":{"pk":{"S":"' .. partition .. '"},"sk":{"S":"' .. sort .. '"}},'
          .. '"UpdateExpression":"ADD hits :one","ConditionExpression":"attribute_exists(pk)",'
          .. '"ExpressionAttributeValues":{":one":{"N":"1"}}}'
    end,
  },
  get = {
    target = "GetItem",
    body = function(partition, sort)
      return '{"TableName":"bench","Key":{"pk":{"S":"' .. partition .. '"},"sk":{"S":"' .. sort .. '"}}}'
    end,
  },
  select = {
    target = "ExecuteStatement",
    body = function(partition, sort)
      return '{"Statement":"SELECT * FROM bench WHERE pk = ? AND sk = ?","Parameters":[{"S":"' .. partition
          .. '"},{"S":"' .. sort .. '"}]}'
    end,
  },
  query = {
    target = "Query",
    body = function(partition)
      return '{"TableName":"bench","KeyConditionExpression":"pk = :p","ExpressionAttributeValues":{":p":{"S":"'
          .. partition .. '"}}}'
    end,
  },
}

local operation, partitions
local mixed, puts = false, false

local prepared = {}

function init(arguments)
  if arguments[1]:sub(1, 1) == "@" then
    for text in assert(io.open(arguments[1]:sub(2), "rb")):read("*a"):gmatch("[^\f]+") do
      prepared[#prepared + 1] = text
    end
    return
  end
  mixed = arguments[1] == "mixed"
  operation = operations[mixed and "get" or arguments[1]]
  partitions = tonumber(arguments[2])
  math.randomseed(20261201)
  wrk.method = "POST"
  wrk.headers["Content-Type"] = "application/x-amz-json-1.0"
  wrk.headers["X-Amz-Target"] = "DynamoDB_20120810." .. operation.target
  -- No server verifies the signature, but dynalite requires well-formed signature headers.
  wrk.headers["X-Amz-Date"] = "20261201T000000Z"
  wrk.headers["Authorization"] = "AWS4-HMAC-SHA256 Credential=local/20261201/us-east-1/dynamodb/aws4_request, "
      .. "SignedHeaders=host;x-amz-date;x-amz-target, Signature=" .. string.rep("0", 64)
end

function request()
  if #prepared > 0 then
    return prepared[math.random(#prepared)]
  end
  local partition = string.format("p%04d", math.random(0, partitions - 1))
  local sort = string.format("s%03d", math.random(0, 99))
  if mixed then
    puts = not puts
    operation = puts and operations.put or operations.get
    wrk.headers["X-Amz-Target"] = "DynamoDB_20120810." .. operation.target
  end
  return wrk.format(nil, "/", nil, operation.body(partition, sort))
end

function done(summary, latency)
  local errors = summary.errors
  print(string.format("RESULT requests=%d micros=%d bytes=%d failed=%d p50=%d p99=%d max=%d",
      summary.requests, summary.duration, summary.bytes,
      errors.connect + errors.read + errors.write + errors.status + errors.timeout,
      latency:percentile(50), latency:percentile(99), latency.max))
end
