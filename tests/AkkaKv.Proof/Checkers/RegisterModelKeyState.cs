using System.Globalization;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>The state of a key in the checker's sequential model of a register and counter: the key has a value, does not exist, or is not known yet.</summary>
/// <param name="IsKnown">
/// Whether the key's value is known. It is false at the start of a part of the history, until a write or a reply determines the value.
/// </param>
/// <param name="Value">The key's value; null if the key does not exist.</param>
public readonly record struct RegisterModelKeyState(bool IsKnown, string? Value)
{
    /// <summary>The state of a key that does not exist.</summary>
    public static readonly RegisterModelKeyState Absent = new(true, null);

    /// <summary>The state of a key whose value is unknown until the first reply reveals it.</summary>
    public static readonly RegisterModelKeyState Unseen = new(false, null);

    /// <summary>
    /// Applies a client operation to the modelled key and returns the key's new state; null if the operation's recorded reply is impossible in the current
    /// state.
    /// </summary>
    public RegisterModelKeyState? After(RecordedClientOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Write:
                return new RegisterModelKeyState(true, operation.Value);
            case OperationKind.Delete:
                return Absent;
            case OperationKind.Read:
                return !IsKnown || Value == operation.Value ? new RegisterModelKeyState(true, operation.Value) : null;
            case OperationKind.Increment when operation.Outcome == OperationOutcome.Unknown:
                return IsKnown ? new RegisterModelKeyState(true, (Number(Value) + 1).ToString(CultureInfo.InvariantCulture)) : this;
            case OperationKind.Increment:
                return !IsKnown || Number(Value) + 1 == Number(operation.Value) ? new RegisterModelKeyState(true, operation.Value) : null;
            default:
                throw new ArgumentException($"{operation.Kind} is no operation of a register", nameof(operation));
        }
    }

    private static long Number(string? value) => value is null ? 0 : long.Parse(value, CultureInfo.InvariantCulture);
}
