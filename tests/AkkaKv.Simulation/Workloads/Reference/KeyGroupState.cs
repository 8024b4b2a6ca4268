namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>The value and expiry time of a key.</summary>
/// <param name="Payload">The key's value as a DUMP payload.</param>
/// <param name="DeadlineMs">The Unix time at which the key expires; 0 for never.</param>
internal sealed record KeyValueAndExpiry(byte[] Payload, long DeadlineMs)
{
    public bool Equals(KeyValueAndExpiry? other) => other is not null && DeadlineMs == other.DeadlineMs && Payload.AsSpan().SequenceEqual(other.Payload);

    /// <summary>Use the checksum at the end of the DUMP payload as the payload's hash code.</summary>
    public override int GetHashCode() => BitConverter.ToInt32(Payload.AsSpan(^sizeof(int))) ^ (int)DeadlineMs;
}

/// <summary>One possible state of a group of keys in the checker's reference model.</summary>
/// <param name="Keys">What each key holds; null: it does not exist.</param>
/// <param name="Applied">
/// A bit mask over the writes whose outcome the client never learned. A set bit means that the model has already applied that write, and must not apply it
/// again.
/// </param>
internal sealed record KeyGroupState(KeyValueAndExpiry?[] Keys, ulong Applied)
{
    public bool Equals(KeyGroupState? other) => other is not null && Applied == other.Applied && Keys.SequenceEqual(other.Keys);

    public override int GetHashCode() => Keys.Aggregate((int)Applied, (hash, key) => (hash * 31) + (key?.GetHashCode() ?? 0));

    public KeyGroupState Without(int key) => this with { Keys = [.. Keys.Select((state, index) => index == key ? null : state)] };
}
