namespace AkkaKv.Engine.State;

/// <summary>Keys of the server's own tools that several layers recognise.</summary>
internal static class InternalKeys
{
    /// <summary>The marker key in slot 0, which every restore keeps from its beginning to its end.</summary>
    public static ReadOnlySpan<byte> FirstRestoreKey => "akkakv:restore-incomplete:{3560}"u8;
}
