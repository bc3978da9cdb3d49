name: shop
version: 1.0.0
summary: The web shop.
