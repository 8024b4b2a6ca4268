namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>Why the evaluation of a path was aborted.</summary>
public enum JsonPathFailure
{
    /// <summary>The evaluation of the JSON path did not fail.</summary>
    None,

    /// <summary>The path took more steps than the document's size allows.</summary>
    TooManySteps,

    /// <summary>The path had more matches than the document's size allows.</summary>
    TooManyMatches,

    /// <summary>A regular expression exceeds <see cref="JsonPathLimits.PatternLengthMax"/> or <see cref="JsonPathLimits.PatternStatesMax"/>.</summary>
    PatternTooLarge,
}

/// <summary>The remaining work that paths may do in one document. The document's size is measured only after the base allowance is used up.</summary>
internal sealed class JsonPathStepBudget
{
    private JsonValue _document;
    private long _textSize;
    private long _stepsBase;
    private long _stepsLeft;
    private bool _isMeasured;

    public bool IsLimited { get; private set; }

    public JsonPathFailure Failure { get; private set; }

    public bool HasFailed => Failure != JsonPathFailure.None;

    /// <summary>
    /// The number of steps that JSON path evaluation has spent so far under a work limit. It is capped at the fixed allowance that applies regardless of the
    /// document's size.
    /// </summary>
    public long StepsSpent => _isMeasured ? _stepsBase : _stepsBase - _stepsLeft;

    public void Begin(JsonValue document, bool isLimited, long stepsBase = JsonPathLimits.StepsBase)
    {
        (_document, IsLimited, _isMeasured, _textSize, Failure) = (document, isLimited, false, 0, JsonPathFailure.None);
        (_stepsBase, _stepsLeft) = (stepsBase, isLimited ? stepsBase : long.MaxValue);
    }

    /// <summary>Switches the JSON path's step budget to another document, keeping the unspent steps.</summary>
    public void Continue(JsonValue document) => (_document, _isMeasured, _textSize) = (document, HasFailed, 0);

    /// <summary>
    /// Charges the steps for finding a child among <paramref name="count"/>. A small container may be packed and need a scan. It is always charged as if it
    /// were, because a document may be packed on one server and not on another.
    /// </summary>
    public bool TrySpendOnSearch(int count) => TrySpend(1 + (count <= JsonBinaryFormat.PackedMax ? count / 4 : 0));

    /// <summary>Charges <paramref name="steps"/> to the path evaluation's budget. False if too few are left or the evaluation has already failed.</summary>
    public bool TrySpend(long steps) => (_stepsLeft -= steps) >= 0 || TryExtend();

    /// <summary>Whether a JSON path's matches of size <paramref name="cells"/> are within the limit.</summary>
    public bool HasRoomFor(long cells)
    {
        if (cells <= JsonPathLimits.CellsBase)
        {
            return true;
        }

        Measure();
        bool fits = cells <= JsonPathLimits.CellsMax && (!IsLimited || cells <= JsonPathLimits.CellsBase + (_textSize * JsonPathLimits.CellsPerByte));
        return fits || Fail(JsonPathFailure.TooManyMatches);
    }

    /// <summary>Aborts the JSON path evaluation with a failure, and returns false.</summary>
    public bool Fail(JsonPathFailure failure)
    {
        Failure = HasFailed ? Failure : failure;
        (_stepsLeft, _isMeasured) = (-1, true);
        return false;
    }

    private bool TryExtend()
    {
        Measure();
        return _stepsLeft >= 0 || Fail(JsonPathFailure.TooManySteps);
    }

    private void Measure()
    {
        if (IsLimited && !_isMeasured)
        {
            (_textSize, _isMeasured) = (_document.TextSize, true);
            _stepsLeft += _textSize * JsonPathLimits.StepsPerByte;
        }
    }
}
