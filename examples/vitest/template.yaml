Transform: AWS::Serverless-2016-10-31
Parameters:
  Stage: {Type: String, Default: dev}
Resources:
  Orders:
    Type: AWS::Serverless::SimpleTable
    Properties:
      TableName: !Sub orders-${Stage}
      PrimaryKey: {Name: id, Type: String}
  Ship:
    Type: AWS::Serverless::Function
    Properties:
      Runtime: nodejs26.x
      CodeUri: .
      Handler: ship.handler
      Environment:
        Variables:
          ORDERS: !Ref Orders
      Policies:
        - DynamoDBCrudPolicy:
            TableName: !Ref Orders
