namespace AkkaKv.Backup.Targets;

/// <summary>What a run knows about one of its mark keys.</summary>
internal sealed class Mark(string key)
{
    public string Key => key;

    /// <summary>The slots whose writes it stands for.</summary>
    public SlotSet Slots { get; set; } = SlotSet.None;

    /// <summary>The last value that was acknowledged; null: none is expected.</summary>
    public string? Confirmed { get; set; }

    /// <summary>The value of a transaction whose outcome is unknown, and what to call if it was applied.</summary>
    public (string Value, Action? OnApplied)? Pending { get; set; }

    /// <summary>The mark has this value, and no transaction that was sent can still change it.</summary>
    public void Settle(string value)
    {
        if (Pending is { } pending && pending.Value == value)
            pending.OnApplied?.Invoke();
        (Confirmed, Pending) = (value, null);
    }
}
