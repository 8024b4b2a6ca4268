namespace AkkaKv.Engine.State;

/// <summary>Keys of the server's own tools that several layers recognise.</summary>
internal static class InternalKeys
{
    /// <summary>The marker key in slot 0, which every restore keeps from its beginning to its end.</summary>
    public static ReadOnlySpan<byte> FirstRestoreKey => "akkakv:restore-incomplete:{3560}"u8;

    /// <summary>The marker key in slot 0 of a copy or a standby.</summary>
    public static ReadOnlySpan<byte> FirstCopyKey => "akkakv:copy-in-progress:{3560}"u8;
}
