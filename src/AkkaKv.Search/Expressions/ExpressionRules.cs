namespace AkkaKv.Search.Expressions;

/// <summary>The variants of the expression language.</summary>
internal enum ExpressionRules
{
    /// <summary>A query in Redis Stack, where a division by zero gives nan.</summary>
    RedisStack,

    /// <summary>A query in Redis 8, which divides as IEEE 754 says.</summary>
    Redis8,

    /// <summary>The FILTER of an index in Redis 8.8: as a query there, but a condition on a missing field is false instead of an error.</summary>
    IndexFilter,
}
