import boto3
import pytest
from botocore.exceptions import ClientError

PRODUCTS = boto3.resource("dynamodb").Table("Products")


def sell(product, count):
    """The code under test. Returns the remaining stock."""
    return PRODUCTS.update_item(
        Key={"id": product},
        UpdateExpression="SET stock = stock - :count",
        ConditionExpression="stock >= :count",
        ExpressionAttributeValues={":count": count},
        ReturnValues="UPDATED_NEW",
    )["Attributes"]["stock"]


# The fixture dynamodb lets each test begin with the three teapots of the seed.
@pytest.mark.parametrize("count, left", [(1, 2), (3, 0)])
def test_sale_lowers_stock(dynamodb, count, left):
    assert sell("teapot", count) == left


def test_cannot_oversell(dynamodb):
    with pytest.raises(ClientError, match="ConditionalCheckFailedException"):
        sell("teapot", 4)
