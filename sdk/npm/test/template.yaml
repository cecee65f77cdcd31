Parameters:
  Stage: {Type: String}
Resources:
  Orders:
    Type: AWS::Serverless::SimpleTable
    Properties:
      TableName: !Sub ${AWS::StackName}-${Stage}
