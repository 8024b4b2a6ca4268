namespace AkkaKv.Backup.Targets;

/// <summary>The state of one marker key, which a restore or copy sets in each target shard to track its transactions.</summary>
internal sealed class JobMarkerKeyState(string key)
{
    public string Key => key;

    /// <summary>The hash slots whose writes are tracked by this marker key, which a restore or copy updates in each of its transactions.</summary>
    public SlotSet Slots { get; set; } = SlotSet.None;

    /// <summary>
    /// The last acknowledged value of the marker key in which a restore or copy records its progress on the target server; null if the key is not expected to
    /// have a value.
    /// </summary>
    public string? Confirmed { get; set; }

    /// <summary>
    /// For a restore or copy transaction whose outcome is unknown: the value that it writes to the progress marker key, and the callback to run if it turns out
    /// to have been applied.
    /// </summary>
    public (string Value, Action? OnApplied)? Pending { get; set; }

    /// <summary>Records the final value of the restore's or copy's progress marker key, once no transaction in flight can change it any more.</summary>
    public void Settle(string value)
    {
        if (Pending is { } pending && pending.Value == value)
        {
            pending.OnApplied?.Invoke();
        }

        (Confirmed, Pending) = (value, null);
    }
}
