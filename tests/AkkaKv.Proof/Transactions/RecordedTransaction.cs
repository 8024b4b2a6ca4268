using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Transactions;

/// <summary>What a transaction did with one key. A key holds a sequence of values, each of which is appended only once in a history.</summary>
internal abstract record TransactionStep(string Key);

/// <summary>An append. <paramref name="Length"/> is the number of values afterwards, if a reply has told it.</summary>
internal sealed record AppendStep(string Key, string Value, int? Length = null) : TransactionStep(Key)
{
    public override string ToString() => $"append {Value} to {Key}{(Length is null ? "" : $" as number {Length}")}";
}

/// <summary>A read of all values of a key.</summary>
internal sealed record ReadStep(string Key, IReadOnlyList<string> Values) : TransactionStep(Key)
{
    private const int ShownMax = 3;

    public override string ToString() =>
        $"read {Key} = [{(Values.Count > ShownMax ? $"{Values.Count - ShownMax} more, " : "")}{string.Join(", ", Values.TakeLast(ShownMax))}]";
}

/// <summary>One atomic request: a transaction or a single command.</summary>
/// <param name="Name">Identifies the request in reports.</param>
/// <param name="Steps">Its steps in order. A read whose result the client did not get is left out.</param>
/// <param name="Invoked">A time before it was sent, by any clock that all clients share.</param>
/// <param name="Completed">A time after its reply arrived. A request with an unknown outcome may take effect later.</param>
/// <param name="Outcome">What its client knows.</param>
internal sealed record RecordedTransaction(string Name, IReadOnlyList<TransactionStep> Steps, long Invoked, long Completed, OperationOutcome Outcome)
{
    /// <summary>Names the pipeline that the request was sent in; null if it was sent alone. A history lists a pipeline's requests in their order.</summary>
    public long? Pipeline { get; init; }

    /// <summary>Whether the connection ended before any reply. Unlike an error, that allows no later request to take effect without this one.</summary>
    public bool IsUnanswered { get; init; }

    public override string ToString() => $"{Name} ({Outcome}): {string.Join("; ", Steps)}";
}
