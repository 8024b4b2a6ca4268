namespace AkkaKv.Search.Expressions;

/// <summary>
/// State shared by the expressions of one row. A failure is recorded instead of thrown, because an index's filter often meets documents without a field and
/// must not allocate for them. Results after a failure are meaningless.
/// </summary>
internal sealed class RowExpressionContext
{
    /// <summary>
    /// The maximum number of bytes that all expressions together may read and build for one result row. A row is computed without yielding, so this limit
    /// bounds how long other requests wait.
    /// </summary>
    public const int RowWorkMaxBytes = 8 * 1024 * 1024;

    /// <summary>The fixed cost of an operator or function call, in bytes of work. The bytes of its strings are charged in addition.</summary>
    public const int OperationBytes = 32;

    private static readonly string TooMuchWork = $"The expressions read or build more than {RowWorkMaxBytes} bytes for one row";

    private bool _hasFailedOnMissing;

    /// <summary>The current row's property values, by column.</summary>
    public ExpressionValue[] Row { get; private set; } = [];

    /// <summary>The buffer for the strings that expressions build while they are evaluated for the current row.</summary>
    public ExpressionValueWriter Texts { get; } = new();

    /// <summary>The first error that occurred while evaluating expressions for the current row, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>How many bytes of expression work have been counted against the current row's limit.</summary>
    public long WorkBytes { get; private set; }

    /// <summary>Starts evaluating expressions for a new row. The strings built for the previous row will be overwritten.</summary>
    public void Begin(ExpressionValue[] row)
    {
        (Row, Failure, WorkBytes, _hasFailedOnMissing) = (row, null, 0, false);
        Texts.Reset();
    }

    public ExpressionValue Fail(string message)
    {
        Failure ??= message;
        return ExpressionValue.Null;
    }

    public ExpressionValue FailOnMissing(string message)
    {
        _hasFailedOnMissing |= Failure is null;
        return Fail(message);
    }

    /// <summary>Forgets the failure if its cause was a missing property, and returns whether it was.</summary>
    public bool TryClearMissing()
    {
        bool clears = _hasFailedOnMissing;
        (Failure, _hasFailedOnMissing) = (clears ? null : Failure, false);
        return clears;
    }

    /// <summary>
    /// Charges upcoming expression work, measured in bytes, against the limit for the current result row. Returns false if the row exceeds the limit or its
    /// evaluation has already failed.
    /// </summary>
    public bool TrySpend(long bytes)
    {
        WorkBytes += bytes;
        if (WorkBytes > RowWorkMaxBytes)
        {
            Fail(TooMuchWork);
        }

        return Failure is null;
    }
}
