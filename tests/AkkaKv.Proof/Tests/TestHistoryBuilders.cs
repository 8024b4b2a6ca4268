using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Tests;

/// <summary>Shorthands for building histories of client operations in tests. Times are in microseconds.</summary>
internal static class TestHistoryBuilders
{
    public const string Key = "k";

    public static RecordedClientOperation Add(string value, long from, long to, OperationOutcome outcome = OperationOutcome.Acknowledged) =>
        New(OperationKind.Add, value, from, to, outcome);

    public static RecordedClientOperation Write(string value, long from, long to, OperationOutcome outcome = OperationOutcome.Acknowledged) =>
        New(OperationKind.Write, value, from, to, outcome);

    public static RecordedClientOperation Delete(long from, long to, OperationOutcome outcome = OperationOutcome.Acknowledged) =>
        New(OperationKind.Delete, null, from, to, outcome);

    public static RecordedClientOperation Read(string? value, long from, long to, int connection = 1) =>
        New(OperationKind.Read, value, from, to, OperationOutcome.Acknowledged) with { Connection = connection };

    public static RecordedClientOperation Increment(string? value, long from, long to, OperationOutcome outcome = OperationOutcome.Acknowledged) =>
        New(OperationKind.Increment, value, from, to, outcome);

    public static RecordedClientOperation Take(string? value, long from, long to, OperationOutcome outcome = OperationOutcome.Acknowledged) =>
        New(OperationKind.Take, value, from, to, outcome);

    public static FailoverWindow Replaced(long from, long to) => new(from, to, "a test");

    private static RecordedClientOperation New(OperationKind kind, string? value, long from, long to, OperationOutcome outcome) =>
        new(1, Key, kind, value, from, to, outcome);
}
