namespace AkkaKv.Backup.Targets;

/// <summary>The state of one mark key, which a restore or copy sets in each target shard to track its transactions.</summary>
internal sealed class MarkKeyState(string key)
{
    public string Key => key;

    /// <summary>The slots whose writes this mark tracks.</summary>
    public SlotSet Slots { get; set; } = SlotSet.None;

    /// <summary>The last value that was acknowledged; null: none is expected.</summary>
    public string? Confirmed { get; set; }

    /// <summary>The value of a transaction whose outcome is unknown, and what to call if it was applied.</summary>
    public (string Value, Action? OnApplied)? Pending { get; set; }

    /// <summary>Records the mark's final value, which no transaction in flight can change any more.</summary>
    public void Settle(string value)
    {
        if (Pending is { } pending && pending.Value == value)
        {
            pending.OnApplied?.Invoke();
        }

        (Confirmed, Pending) = (value, null);
    }
}
