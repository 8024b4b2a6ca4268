namespace AkkaKv.Modules.Json.Paths;

/// <summary>Why the evaluation of a path was aborted.</summary>
public enum JsonPathFailure
{
    /// <summary>The evaluation of the JSON path did not fail.</summary>
    None,

    /// <summary>Evaluating the JSON path exceeded the work limit, which depends on the document's size.</summary>
    TooManySteps,

    /// <summary>The JSON path matched too many values. The limit depends on the document's size.</summary>
    TooManyMatches,

    /// <summary>A regular expression exceeds <see cref="JsonPathLimits.PatternLengthMax"/> or <see cref="JsonPathLimits.PatternStatesMax"/>.</summary>
    PatternTooLarge,
}

/// <summary>
/// The work budget for evaluating JSON paths on one document: a fixed allowance plus an amount that grows with the document's size. The size is measured only
/// after the fixed allowance is used up.
/// </summary>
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
    /// The number of JSON path evaluation steps used so far, counted only up to the base allowance that every document gets regardless of its size. Meaningful
    /// only if a work limit applies.
    /// </summary>
    public long StepsSpent => _isMeasured ? _stepsBase : _stepsBase - _stepsLeft;

    public long StepsLeft => _stepsLeft;

    /// <summary>Begins work on other data than a document. The budget then grows only by <see cref="Allow"/>.</summary>
    public void BeginWithoutDocument(long steps)
    {
        Begin(document: default, isLimited: true, steps);
        _isMeasured = true;
    }

    public void Allow(long steps) => _stepsLeft += steps;

    public void Begin(JsonValue document, bool isLimited, long stepsBase = JsonPathLimits.StepsBase)
    {
        (_document, IsLimited, _isMeasured, _textSize, Failure) = (document, isLimited, false, 0, JsonPathFailure.None);
        (_stepsBase, _stepsLeft) = (stepsBase, isLimited ? stepsBase : long.MaxValue);
    }

    /// <summary>Continues JSON path evaluation on another document, carrying over the unused part of the work budget.</summary>
    public void Continue(JsonValue document) => (_document, _isMeasured, _textSize) = (document, HasFailed, 0);

    /// <summary>
    /// Charges the JSON path's work budget for finding one child in an array or object of <paramref name="count"/> children. A small container is always
    /// charged for a linear scan, even if its encoding needs none, because the same document may be encoded differently on another server.
    /// </summary>
    public bool TrySpendOnSearch(int count) => TrySpend(1 + (count <= JsonBinaryFormat.PackedMax ? count / 4 : 0));

    /// <summary>Charges <paramref name="steps"/> to the path evaluation's budget. False if too few are left or the evaluation has already failed.</summary>
    public bool TrySpend(long steps) => (_stepsLeft -= steps) >= 0 || TryExtend();

    /// <summary>
    /// Whether a JSON path's matches, which take <paramref name="cells"/> units of storage, are within the size limit. If not, the evaluation is aborted.
    /// </summary>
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
