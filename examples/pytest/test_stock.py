import pytest
from botocore.exceptions import ClientError


def sell(dynamodb, product, count):
    """The code under test. Returns the remaining stock."""
    return dynamodb.Table("Products").update_item(
        Key={"id": product},
        UpdateExpression="SET stock = stock - :count",
        ConditionExpression="stock >= :count",
        ExpressionAttributeValues={":count": count},
        ReturnValues="UPDATED_NEW",
    )["Attributes"]["stock"]


# Each test begins with the three teapots of the seed.
@pytest.mark.parametrize("count, left", [(1, 2), (3, 0)])
def test_sale_lowers_stock(dynamodb, count, left):
    assert sell(dynamodb, "teapot", count) == left


def test_cannot_oversell(dynamodb):
    with pytest.raises(ClientError, match="ConditionalCheckFailedException"):
        sell(dynamodb, "teapot", 4)
